import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { clusterTimeMs, collectSupportBundle, dayBefore, readTime, writePrivateFile } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { HoldfastCommand } from '../command/holdfast-command.ts';

export class Report extends HoldfastCommand {
  static override summary =
    'Collect the configuration, status, history and logs of all nodes in a support archive.';
  static override description =
    'Covers the last 24 hours by default. Only the harmless parts of values are included. Review the archive ' +
    'before you send it, because logs may contain sensitive information.';
  static override examples = [
    '<%= config.bin %> report',
    '<%= config.bin %> report --since "yesterday 22:00" --until 6:00 last-night',
  ];
  static override args = {
    archive: Args.string({
      description: 'Path of the archive; .tar.gz is appended',
    }),
  };
  static override flags = {
    since: Flags.string({
      helpValue: 'TIME',
      char: 'f',
      description: 'Start of the time range, such as 2h (ago), yesterday or "2026-03-01 22:30"',
    }),
    until: Flags.string({
      helpValue: 'TIME',
      char: 't',
      description: 'End of the time range, in the same format as --since',
    }),
  };

  override async run(): Promise<{ readonly archive: string; readonly files: readonly string[] }> {
    const { args, flags } = await this.parse(Report);
    const nowMs = await clusterTimeMs(this.client(flags));
    const sinceMs = flags.since === undefined ? dayBefore(nowMs) : readTime(flags.since, nowMs);
    const untilMs = flags.until === undefined ? nowMs : readTime(flags.until, nowMs);
    const stamp = new Date(nowMs).toISOString().slice(0, 19).replaceAll(/[:T]/g, '-');
    const wanted = resolve(
      (args.archive ?? `holdfast-report-${stamp}`).replace(/\.(tar\.(gz|bz2)|tgz)$/, ''),
    );
    const files = await collectSupportBundle(this.client(flags), { sinceMs, untilMs });
    const archive = `${wanted}.tar.gz`;
    await pack(archive, basename(wanted), files);
    this.printLines(`wrote ${archive} (${files.size} files)`);
    this.printLines(...(files.get('README.txt') ?? '').trimEnd().split('\n'));
    return { archive, files: [...files.keys()] };
  }
}

/** @throws HoldfastError FILE_UNWRITABLE */
async function pack(path: string, name: string, files: ReadonlyMap<string, string>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-report-'));
  try {
    for (const [file, text] of files) {
      mkdirSync(dirname(join(directory, name, file)), { recursive: true });
      writePrivateFile(join(directory, name, file), text);
    }
    const options = { encoding: 'buffer', maxBuffer: Number.POSITIVE_INFINITY } as const;
    const { stdout } = await promisify(execFile)('tar', ['-czf', '-', '-C', directory, name], options);
    writePrivateFile(path, stdout);
  } catch (error) {
    if (error instanceof HoldfastError) throw error;
    const problem = (error as NodeJS.ErrnoException).code ?? String(error);
    throw new HoldfastError('FILE_UNWRITABLE', { path, problem: String(problem) });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
