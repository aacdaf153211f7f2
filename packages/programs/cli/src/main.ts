// Entry point of `holdfast`. It enables the compile cache before any other module loads, so all are cached.
// `getBuiltinModule` is used because importing a Node module would evaluate all of its exports.
const cache = ownCacheDirectory();
if (cache !== undefined) process.getBuiltinModule('node:module').enableCompileCache(cache);
const words = process.argv.slice(2);
// Hide the join token: any local user can read a process's arguments, and an unused token grants access.
if (words.includes('join')) process.title = 'holdfast cluster join';
void main(words);

/**
 * Returns a cache directory under the user's home, as the passwd database gives it. Cached code is executed, and
 * another user could plant code in Node's default under /tmp or in a directory named by the environment.
 */
function ownCacheDirectory(): string | undefined {
  try {
    return `${process.getBuiltinModule('node:os').userInfo().homedir}/.cache/holdfast`;
  } catch {
    // A user without a passwd entry has no home directory and runs without the cache.
    return undefined;
  }
}

async function main(argv: readonly string[]): Promise<void> {
  if (
    !process.env.HOLDFAST_CALLED_AS &&
    argv.some((word) => word === '--host' || word.startsWith('--host='))
  ) {
    const { runWithHost } = await import('./remote/run-with-host.ts');
    return runWithHost(argv, dispatch);
  }
  return dispatch(argv);
}

async function dispatch(argv: readonly string[]): Promise<void> {
  const isQuick = argv[0] === 'status' && !process.env.HOLDFAST_CALLED_AS;
  if (isQuick) {
    const { quickStatus } = await import('./status/quick-status.ts');
    if (await quickStatus(argv)) return;
  }
  // Scripts call `crm_simulate` very often, so it starts without loading the rest of the CLI.
  if (process.env.HOLDFAST_CALLED_AS === 'crm-simulate') {
    const { quickCrmSimulate } = await import('./simulate/quick-crm-simulate.ts');
    return quickCrmSimulate(argv);
  }
  if (argv[0] === 'complete' && !process.env.HOLDFAST_CALLED_AS) {
    const { quickComplete } = await import('./complete/quick-complete.ts');
    return quickComplete(argv.slice(1));
  }
  if (argv[0] === 'tool' && !process.env.HOLDFAST_CALLED_AS) {
    const { quickTool } = await import('./tool/quick-tool.ts');
    if (await quickTool(argv.slice(1))) return;
  }
  const { runCli } = await import('./run-cli.ts');
  await runCli(argv);
}
