import { type ControlClient, eventText, storiesOf } from '@holdfast/client';
import { HoldfastError, type RawElement, redactUrl, withoutSecrets } from '@holdfast/model';
import { fetchConfiguration } from '../configuration/edit-configuration.ts';
import { secretParameters } from '../configuration/secret-parameters.ts';
import { showConfiguration, showXml } from '../configuration/show-configuration.ts';
import { formatStatus } from '../status/format-status.ts';
import { withSortedNodes } from '../status/sort-nodes.ts';
import { paint } from '../status/terminal-colours.ts';
import { storyLines, timeText } from './format-history.ts';

const LOGS_TIMEOUT_MS = 60_000;

/** Collects the files of a support bundle, by name. Its `README.txt` lists anything that was unavailable. */
export async function collectSupportBundle(
  client: ControlClient,
  window: { readonly sinceMs: number; readonly untilMs: number },
): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  const missing: string[] = [];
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
    const status = await client.status();
    files.set('status.json', `${JSON.stringify(status, null, 2)}\n`);
    files.set(
      'status.txt',
      `${formatStatus(withSortedNodes(status), { paint: paint(false), nowMs: Date.now() }).join('\n')}\n`,
    );
  });
  await add('configuration', async () => {
    const { configuration: whole } = await fetchConfiguration(client);
    const masked = withoutSecrets(whole, await secretParameters(client, whole));
    const configuration = { ...masked, alerts: masked.alerts.map(withoutAddresses) };
    files.set('configuration.crm', showConfiguration(configuration, { words: [] }));
    files.set('configuration.xml', showXml(configuration));
  });
  await add('history', async () => {
    const report = await client.history(window);
    const { events, heard, unheard, isCut } = report;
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
  const about = `From ${timeText(window.sinceMs)} to ${timeText(window.untilMs)}. Secret values are omitted.\n`;
  files.set('README.txt', [about, ...(missing.length > 0 ? ['Missing:', ...missing, ''] : [])].join('\n'));
  return files;
}

/** Masks the recipient addresses of an alert, because a webhook URL alone is enough to post to it. */
function withoutAddresses(element: RawElement): RawElement {
  const { attributes, children } = element;
  const { value } = attributes;
  const shown = value === undefined ? attributes : { ...attributes, value: redactUrl(value) };
  return { ...element, attributes: shown, children: children.map(withoutAddresses) };
}
