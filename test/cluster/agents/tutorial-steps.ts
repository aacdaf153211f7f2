import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { ROOT } from '../../harness/paths.ts';

const LIBRARY = '/usr/lib/ocf/lib';
const FENCE = /^```(\w+)(?: (\S+))?\n([\s\S]*?)^```$/gm;
/** An `ssh` stub that runs the command locally, because all nodes of a tutorial are on this host. */
const SSH = '#!/bin/sh\nshift\nexec sh -c "$*"\n';

/** Why the tutorials cannot run on this host, or undefined. */
export const MISSING_LIBRARY = existsSync(`${LIBRARY}/heartbeat/ocf.py`)
  ? undefined
  : 'resource-agents is not installed';

/** Returns the part of a page of the manual between two headings, or up to its end. */
export function sectionsOf(page: string, from = '# ', to?: string): string {
  const text = readFileSync(join(ROOT, 'docs', page), 'utf8');
  for (const heading of [from, to ?? '']) expect(text).toContain(heading);
  return text.slice(text.indexOf(from), to === undefined ? undefined : text.indexOf(to));
}

/** Follows the agent tutorials in a temporary directory, which stands in for the directories that they write to. */
export class TutorialSteps {
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-tutorial-'));
  readonly ocfRoot = join(this.#directory, 'ocf');

  constructor() {
    for (const name of ['bin', 'ocf', 'files']) mkdirSync(join(this.#directory, name));
    writeFileSync(join(this.#directory, 'bin/ssh'), SSH, { mode: 0o755 });
    symlinkSync(LIBRARY, join(this.ocfRoot, 'lib'));
  }

  /**
   * Saves each block that has a file name, and runs each other `sh` block. A `text` block must equal the output of the
   * block before it. Commands without such a block must succeed.
   */
  follow(markdown: string, socket = '/nonexistent'): void {
    const local = markdown
      .replace(/\/(tmp|run|root)\b/g, join(this.#directory, 'files'))
      .replaceAll('/usr/lib/ocf', this.ocfRoot);
    const blocks = [...local.matchAll(FENCE)];
    expect(blocks).not.toEqual([]);
    for (const [index, [, language, file, text = '']] of blocks.entries()) {
      if (file !== undefined) writeFileSync(join(this.#directory, file), text);
      if (file !== undefined || language !== 'sh') continue;
      const { status, stdout } = spawnSync('/bin/sh', ['-c', `exec 2>&1\n${text}`], {
        cwd: this.#directory,
        encoding: 'utf8',
        env: {
          ...process.env,
          PATH: `${this.#directory}/bin:${ROOT}/packages/cli/dist/bundle:${process.env.PATH}`,
          HOLDFAST_SOCKET: socket,
          NODE_OPTIONS: '',
        },
      });
      const [, next, , shown = ''] = blocks[index + 1] ?? [];
      if (next === 'text') expect.soft(withoutNode(stdout), text).toBe(withoutNode(shown));
      else expect(status, `${text}${stdout}`).toBe(0);
    }
  }

  close(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** The cluster may choose any node. */
function withoutNode(output: string): string {
  return output.replace(/ Started n\d/g, ' Started NODE');
}
