import { isBuiltin } from 'node:module'

const LOADER = `function loadBuiltin(name, load) {
  try {
    return load();
  } catch (error) {
    if (process.getBuiltinModule === undefined) throw error;
    return process.getBuiltinModule(name);
  }
}`

/**
 * A plugin for rolldown. It lets a CommonJS file load the modules of Node.js also after a user has bundled it into an
 * ES module. There, esbuild replaces `require` by a function that throws.
 */
export function builtins() {
  return {
    name: 'builtins',
    intro: () => LOADER,
    renderChunk: (code) =>
      code.replace(/\brequire\("([\w:/]+)"\)/g, (call, name) =>
        isBuiltin(name) ? `loadBuiltin("${name}", () => ${call})` : call,
      ),
  }
}
