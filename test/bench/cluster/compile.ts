import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { FENCE_AGENTS } from '../../harness/paths.ts';
import { run } from '../../harness/run-command.ts';

const FLAGS = {
  api_write: '',
  cib_write: '-I/usr/include/pacemaker $(pkg-config --cflags --libs glib-2.0 libxml-2.0) -lcib -lcrmcommon',
  fence_instant: `-DFENCE_RACK='"${join(FENCE_AGENTS, 'fence_rack')}"'`,
};

/** Compiles a program of `programs/` and returns its path. They are in C so that no interpreter is measured. */
export async function compile(name: keyof typeof FLAGS): Promise<string> {
  const directory = join(import.meta.dirname, 'dist');
  mkdirSync(directory, { recursive: true });
  const [program, source] = [join(directory, name), join(import.meta.dirname, 'programs', `${name}.c`)];
  await run('sh', ['-c', `gcc -D_GNU_SOURCE -O2 -o "$0" "$1" ${FLAGS[name]}`, program, source], 60_000);
  return program;
}
