import type { ControlClient } from '@holdfast/client';
import {
  HoldfastError,
  harmlessData,
  secretsToSearchFor,
  textRedactor,
  withoutSecrets,
} from '@holdfast/model';
import { secretParameters } from '../configuration/secret-parameters.ts';
import { showConfiguration, showXml } from '../configuration/show-configuration.ts';
import { DisplayReader } from '../reading/display-reader.ts';
import { describeStaleness } from '../reading/staleness.ts';
import { formatStatus } from '../status/format-status.ts';
import { withSortedNodes } from '../status/sort-nodes.ts';
import { paint } from '../status/terminal-colours.ts';
import { earlierSecrets } from './earlier-secrets.ts';
import { storyLines } from './format-history.ts';
import { timeText } from './read-time.ts';
import { eventText } from './stories/event-text.ts';
import { storiesOf } from './stories/stories.ts';

const LOGS_TIMEOUT_MS = 60_000;

/** Collects the files of a support bundle, by name. Its `README.txt` lists anything that was unavailable. */
export async function collectSupportBundle(
  client: ControlClient,
  window: { readonly sinceMs: number; readonly untilMs: number },
): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  const missing: string[] = [];
  let secrets: readonly string[] = [];
  const add = async (what: string, collect: () => Promise<void>): Promise<void> => {
    try {
      await collect();
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      missing.push(`${what}: ${error.message}`);
    }
  };
  await add('node information and logs', async () => {
    const { members } = await client.support(window, { timeoutMs: LOGS_TIMEOUT_MS });
    for (const [name, facts] of Object.entries(members)) {
      if (facts === null) {
        missing.push(`${name}: no response`);
        continue;
      }
      const { log, logProblem, ...others } = facts;
      if (logProblem !== null) missing.push(`log of ${name}: ${logProblem}`);
      files.set(`members/${name}/facts.json`, `${JSON.stringify(others, null, 2)}\n`);
      files.set(`members/${name}/holdfastd.log`, `${log}\n`);
    }
  });
  await add('status', async () => {
    const status = withoutSecrets(await client.status());
    files.set('status.json', `${JSON.stringify(status, null, 2)}\n`);
    files.set(
      'status.txt',
      `${formatStatus(withSortedNodes(status), { paint: paint(false), nowMs: Date.now() }).join('\n')}\n`,
    );
  });
  await add('configuration', async () => {
    const reader = new DisplayReader(client, {
      onStale: (stale) => missing.push(`configuration: ${describeStaleness(stale)}`),
    });
    const { configuration: whole, counter } = await reader.configuration();
    const isSecret = await secretParameters(client, whole);
    secrets = secretsToSearchFor(whole, isSecret, await earlierSecrets(client, counter));
    const configuration = harmlessData(whole, isSecret);
    files.set('configuration.crm', showConfiguration(configuration, { words: [] }));
    files.set('configuration.xml', showXml(configuration, [], configuration, counter));
  });
  await add('history', async () => {
    const report = await client.history(window);
    const { heard, unheard, isCut } = report;
    const events = withoutSecrets(report.events);
    if (unheard.length > 0)
      missing.push(`history of ${unheard.join(', ')}: no response; collected from ${heard.join(', ')}`);
    if (isCut) missing.push('history: too many events, so the oldest are omitted');
    files.set(
      'history.txt',
      `${storiesOf(events)
        .flatMap((story) => storyLines(story, true))
        .join('\n')}\n`,
    );
    files.set('events.txt', events.map((event) => `${timeText(event.atMs)} ${eventText(event)}\n`).join(''));
    files.set('events.json', `${JSON.stringify(events, null, 1)}\n`);
  });
  // Logs and events may have been written by an earlier version, or before a value was known to be secret.
  const redact = textRedactor(secrets);
  for (const [name, text] of files) files.set(name, redact(text));
  const about = `From ${timeText(window.sinceMs)} to ${timeText(window.untilMs)}. Secret values are omitted.\n`;
  files.set('README.txt', [about, ...(missing.length > 0 ? ['Missing:', ...missing, ''] : [])].join('\n'));
  return files;
}
