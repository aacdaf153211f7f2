import { execFile } from 'node:child_process';
import { type Configuration, ConfigurationFacts, FENCE_SBD, formatDuration } from '@holdfast/model';
import { fenceTimeoutOf } from './check-timing.ts';
import { type Finding, finding } from './finding.ts';

const DUMP_TIMEOUT_MS = 10_000;
/** What the agent needs besides `msgwait`, to start and to write the pill. */
const MARGIN_SECONDS = 5;

/**
 * Compares the timeouts on the SBD disks with each other and with the fencing timeout. The disks are shared, so any
 * node can read them. A disk that cannot be read is left to the device's monitor.
 */
export async function checkSbdTimeouts(configuration: Configuration, dump = dumpHeader): Promise<Finding[]> {
  const facts = new ConfigurationFacts(configuration);
  const findings: Finding[] = [];
  for (const [id, { primitive }] of facts.primitives) {
    if (primitive.type !== FENCE_SBD) continue;
    const { name, presentMs } = fenceTimeoutOf(facts, id);
    for (const disk of facts.resolved
      .params(id)
      .get('devices')
      ?.match(/[^\s,]+/g) ?? []) {
      const header = await dump(disk);
      const [watchdog, msgwait] = [secondsOf(header, 'watchdog'), secondsOf(header, 'msgwait')];
      if (watchdog === undefined || msgwait === undefined) continue;
      if (msgwait < 2 * watchdog) findings.push(shortMsgwait(disk, watchdog, msgwait));
      if (presentMs < 1000 * (msgwait + MARGIN_SECONDS))
        findings.push({
          ...finding(
            'SBD_TIMEOUT_SHORT',
            `${id} has only ${formatDuration(presentMs)} to fence, but the msgwait of ${disk} is ${msgwait}s`,
            `holdfast resource param ${id} set ${name} ${msgwait + 2 * MARGIN_SECONDS}s`,
          ),
          level: presentMs <= 1000 * msgwait ? 'problem' : 'advice',
        });
    }
  }
  return findings;
}

function shortMsgwait(disk: string, watchdog: number, msgwait: number): Finding {
  const risk = 'a node may still run when it counts as fenced';
  return {
    ...finding(
      'SBD_TIMEOUT_SHORT',
      `the msgwait of ${disk} (${msgwait}s) is less than twice its watchdog timeout (${watchdog}s): ${risk}`,
      `disable holdfastd and holdfast-sbd on all nodes, reboot them, and run: sbd -d ${disk} -1 ${watchdog} -4 ${2 * watchdog} create`,
    ),
    level: msgwait <= watchdog ? 'problem' : 'advice',
  };
}

function secondsOf(header: string, timeout: string): number | undefined {
  const [, seconds] = new RegExp(`^Timeout \\(${timeout}\\)\\s*: (\\d+)`, 'm').exec(header) ?? [];
  return seconds === undefined ? undefined : Number(seconds);
}

function dumpHeader(disk: string): Promise<string> {
  return new Promise((resolve) => {
    // A process that hangs on its disk survives the signal, so the answer must not depend on its exit.
    const timer = setTimeout(resolve, DUMP_TIMEOUT_MS, '');
    execFile('sbd', ['-d', disk, 'dump'], { timeout: DUMP_TIMEOUT_MS }, (_error, stdout) => {
      clearTimeout(timer);
      resolve(stdout);
    });
  });
}
