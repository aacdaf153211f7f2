/**
 * An esbuild plugin that loads `node:http`, `node:fs` and `node:util` with `process.getBuiltinModule`. An ES import
 * would evaluate their lazy exports: `WebSocket` loads all of undici (40 ms and several MiB per process), and `promises`
 * loads the stream modules.
 * @type {import('esbuild').Plugin}
 */
export const lazyBuiltins = {
  name: 'lazy-builtins',
  setup(build) {
    build.onResolve({ filter: /^(node:)?(http|fs|util)$/ }, ({ path }) => ({
      path: path.replace('node:', ''),
      namespace: 'lazy-builtins',
    }));
    build.onLoad({ filter: /.*/, namespace: 'lazy-builtins' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('node:${path}');`,
      loader: 'js',
    }));
  },
};
