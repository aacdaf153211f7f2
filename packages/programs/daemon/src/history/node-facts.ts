import { statfs } from 'node:fs/promises';
import { availableParallelism, freemem, loadavg, release, totalmem, uptime, version } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import type { FactsRequest } from '@holdfast/history';
import { type Configuration, secretsToSearchFor, textRedactor, withoutSecrets } from '@holdfast/model';
import type { MemberFacts } from '@holdfast/protocol';
import { SerialQueue } from '@holdfast/store';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import { DAEMON_VERSION } from '../lifecycle/version.ts';
import { readLog } from '../logging/log-reading.ts';

const MEBIBYTE = 1024 * 1024;
/** Number of log lines redacted before yielding to the event loop. */
const LINES_PER_CHUNK = 500;
/** However many reports are requested, a hung log disk blocks only one thread of the pool that the store uses. */
const FILE_ACCESS = new SerialQueue();

/** Collects host information and the redacted daemon log for a support bundle. */
export async function nodeFacts(
  local: LocalConfiguration,
  configuration: Configuration | undefined,
  { logChars, ...window }: FactsRequest,
): Promise<MemberFacts> {
  const disk = await FILE_ACCESS.run(() => statfs(local.stateDir)).catch(() => undefined);
  const { lines, problem } = await FILE_ACCESS.run(() => readLog(local.logFile, window, logChars));
  const redact = textRedactor(secretsToSearchFor(configuration));
  const texts: string[] = [];
  for (let from = 0; from < lines.length; from += LINES_PER_CHUNK) {
    texts.push(
      redact(
        lines
          .slice(from, from + LINES_PER_CHUNK)
          .map(maskRecord)
          .join('\n'),
      ),
    );
    await setImmediate();
  }
  return {
    name: local.name,
    version: DAEMON_VERSION,
    machine: {
      node: process.version,
      system: `${version()} ${release()}`,
      cores: availableParallelism(),
      memoryMiB: Math.round(totalmem() / MEBIBYTE),
      freeMemoryMiB: Math.round(freemem() / MEBIBYTE),
      load: loadavg()
        .map((each) => each.toFixed(2))
        .join(' '),
      upSeconds: Math.round(uptime()),
      daemonMemoryMiB: Math.round(process.memoryUsage.rss() / MEBIBYTE),
      daemonUpSeconds: Math.round(process.uptime()),
      ...(disk ? { freeDiskMiB: Math.round((disk.bavail * disk.bsize) / MEBIBYTE) } : {}),
    },
    log: texts.join('\n'),
    logProblem: problem,
  };
}

/** Masks what looks secret, which an earlier version may have logged. A record is parsed, so that it stays JSON. */
function maskRecord(line: string): string {
  if (!/=|--|:\/\//.test(line)) return line;
  try {
    return JSON.stringify(withoutSecrets(JSON.parse(line)));
  } catch {
    return withoutSecrets(line);
  }
}
