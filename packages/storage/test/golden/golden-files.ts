import { type GoldenFiles, goldenFiles } from '@gomq/test-support/testing'

export const golden: GoldenFiles = goldenFiles(import.meta.url)
