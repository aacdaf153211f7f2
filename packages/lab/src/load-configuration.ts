import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { type Configuration, changeToJson, diffConfigurations, EMPTY_CONFIGURATION } from '@holdfast/model';

/**
 * Puts the statements of a text into a cluster that has none of these objects yet, as one change.
 * @param source named in errors together with line and column
 * @throws HoldfastError CONFIG_SYNTAX, CONFIG_INVALID, or the cluster's refusal
 */
export async function loadConfiguration(client: ControlClient, text: string, source: string): Promise<void> {
  await change(client, EMPTY_CONFIGURATION, configurationOf(text, source));
}

/** Deletes everything that `loadConfiguration` put there, as one change: what runs of it is stopped. */
export async function removeConfiguration(
  client: ControlClient,
  text: string,
  source: string,
): Promise<void> {
  await change(client, configurationOf(text, source), EMPTY_CONFIGURATION);
}

function configurationOf(text: string, source: string): Configuration {
  const draft = new ConfigurationDraft();
  draft.update(readStatements(text, { source }), 'create');
  return draft.configuration();
}

async function change(client: ControlClient, before: Configuration, after: Configuration): Promise<void> {
  const body = { change: changeToJson(diffConfigurations(before, after)) };
  await client.change(body, { timeoutMs: 30_000 });
}
