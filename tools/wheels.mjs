// Builds the wheels `gomq` and `gomq-broker` into a folder, after `npm run build`: node tools/wheels.mjs FOLDER [PYTHON]
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const ROOT = join(import.meta.dirname, '..')
const [folder = 'wheels', python = 'python3'] = process.argv.slice(2)
const { version } = JSON.parse(readFileSync(join(ROOT, 'apps/broker/package.json'), 'utf8'))

using project = mkdtempDisposableSync(join(tmpdir(), 'gomq-wheel-'))
for (const path of ['bin', 'dist/program', 'package.json'])
  cpSync(join(ROOT, 'apps/broker', path), join(project.path, 'gomq_broker', path), { recursive: true })
cpSync(join(ROOT, 'LICENSE'), join(project.path, 'LICENSE'))
writeFileSync(join(project.path, 'gomq_broker/__init__.py'), '')
writeFileSync(
  join(project.path, 'pyproject.toml'),
  `[build-system]
requires = ["flit_core>=3.4"]
build-backend = "flit_core.buildapi"

[project]
name = "gomq-broker"
version = "${version}"
description = "The broker of GoMQ, for python -m gomq broker. It needs Node.js."
license = { file = "LICENSE" }
`,
)
const projects = [join(ROOT, 'packages/python'), project.path]
execFileSync(python, ['-m', 'pip', 'wheel', '--no-deps', '--wheel-dir', folder, ...projects], { stdio: 'inherit' })
