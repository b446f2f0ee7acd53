import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { manifestForFile, packages, withDependencies } from '../../../packages.mjs'
import { pages, root } from '../support/pages.js'

const oursIn = (ranges: object = {}) =>
  Object.entries(ranges).filter(([name]) => packages.some((ours) => ours.name === name))

test.each(packages)('the packed file of $name asks no registry for a package of ours', (source) => {
  const { dependencies, peerDependencies } = manifestForFile(source)
  expect(oursIn(dependencies)).toEqual([])
  expect({ ...dependencies, ...peerDependencies }).toEqual({ ...source.dependencies, ...source.peerDependencies })
  const beside = withDependencies([source]).map(({ name, version }) => [name, version])
  expect(beside).toEqual(expect.arrayContaining(oursIn(source.dependencies)))
})

test('`gomq` needs no other package of ours', () => {
  expect(withDependencies(packages.filter(({ name }) => name === 'gomq'))).toHaveLength(1)
})

test('the release publishes every entry point of ours that a page imports', () => {
  const published = packages.flatMap(({ name, folder }) => {
    const manifest = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'))
    return manifest.private ? [] : Object.keys(manifest.exports).map((path) => name + path.slice(1))
  })
  const imported = pages.flatMap(
    (path) => readFileSync(new URL(path, root), 'utf8').match(/(?<=from ')@?gomq[^']*/g) ?? [],
  )
  expect(imported).toContain('gomq/nestjs')
  expect(imported.filter((name) => !published.includes(name))).toEqual([])
})
