// Entry point of `npm start`, which provides only the `dev` commands.

import { escapeForTerminal } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { serveContainers } from './machines/serve-containers.ts';
import { runDev } from './run-dev.ts';

const [word, plan = ''] = process.argv.slice(2);
if (word === 'machines') {
  // `dev --example NAME` starts this program again in new namespaces, where it takes this branch.
  await serveContainers(JSON.parse(plan)).catch((error: Error) => {
    process.stderr.write(`${error.message}\n`);
    process.exit(1);
  });
  process.exit();
}
try {
  const { stdout } = process;
  process.exitCode = await runDev(
    process.argv.slice(2),
    (line) => void stdout.write(escapeForTerminal(stdout, `${line}\n`)),
  );
} catch (error) {
  if (!(error instanceof HoldfastError)) throw error;
  const lines = [error.message, error.why, error.action].filter((line) => line !== '');
  process.stderr.write(`${lines.join('\n')}\n`);
  process.exitCode = error.exitCode;
}
process.exit();
