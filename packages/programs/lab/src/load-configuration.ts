import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { type Configuration, changeToJson, diffConfigurations, EMPTY_CONFIGURATION } from '@holdfast/model';

/**
 * Loads statements in one transaction into a cluster that has none of their objects yet.
 * @param source the name used in errors, together with line and column
 * @throws HoldfastError CONFIG_SYNTAX, CONFIG_INVALID, or an error from the cluster
 */
export async function loadConfiguration(client: ControlClient, text: string, source: string): Promise<void> {
  await change(client, EMPTY_CONFIGURATION, configurationOf(text, source));
}

/** Deletes the objects that `loadConfiguration` created in one transaction, which stops their resources. */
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
  const body = { change: changeToJson(diffConfigurations(before, after)), allowDeletion: true };
  await client.change({ ...body, check: 'none' }, { timeoutMs: 30_000 });
}
