import {
  redactOutput,
  secretParameterValues,
  secretTest,
  secretValuesOf,
  withoutSecrets,
} from '@holdfast/model';
import type { Agent, MetadataCache } from '../agents/metadata-cache.ts';
import type { ClusterSecrets } from './cluster-secrets.ts';

export interface GivenParameters {
  readonly agent: Agent;
  /** The resource or fence device. */
  readonly owner: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** The values that references were resolved to. */
  readonly resolved: readonly string[];
}

/** The functions that redact the output of one run. */
export interface Redaction {
  /** For output that the cluster parses, such as a list of nodes. It loses only the secrets of its own resource. */
  readonly data: (text: string) => string;
  /** For output that people read. It loses all secrets of the cluster, and whatever looks like one. */
  readonly message: (text: string) => string;
}

/** Maximum number of earlier secrets that are remembered for one resource. */
const MAX_REMEMBERED = 32;
/** How long a result may wait for the metadata that says which parameters are private. */
const METADATA_WAIT_MS = 1000;

/** Removes secrets from the output of agents, so that no other part of the daemon ever receives them. */
export class OutputRedactor {
  readonly #metadata: MetadataCache;
  readonly #cluster: ClusterSecrets;
  /** The secrets that each resource has been given, oldest first. A service may still print one after a change. */
  readonly #remembered = new Map<string, readonly string[]>();

  constructor(metadata: MetadataCache, cluster: ClusterSecrets) {
    this.#cluster = cluster;
    this.#metadata = metadata;
  }

  /** Prepares to redact `texts`, the output of one run. Must be called for runs without output too. */
  async after(given: GivenParameters, texts: readonly string[]): Promise<Redaction> {
    const { agent, owner, resolved } = given;
    const own = Object.entries(given.parameters).filter(
      ([name]) => !/^(CRM_meta_|crm_feature_set$)/.test(name),
    );
    const repeated = own.filter(([, value]) => value !== '' && texts.some((text) => text.includes(value)));
    const isKnown =
      repeated.length === 0 || this.#metadata.of(agent) !== undefined || (await this.#load(agent));
    const privateNames = (this.#metadata.of(agent)?.parameters ?? []).flatMap((each) =>
      each.private ? each.name : [],
    );
    const isSecret = secretTest(privateNames);
    const all = this.#remember(owner, [
      ...resolved,
      ...secretParameterValues(Object.fromEntries(own), isSecret),
    ]);
    // What merely may be a secret is masked only in messages. In a list of nodes, it could be a node's name.
    const pairs = own.map(([name, value]) => ({ name, value }));
    this.#remember(`${owner} suspects`, [...secretValuesOf(pairs, isSecret)]);
    // Any parameter may be private as long as the metadata has not arrived.
    const hidden = isKnown ? all : [...all, ...repeated.map(([, value]) => value)];
    const data = (text: string) => redactOutput(text, hidden);
    if (texts.every((text) => text === '')) return { data, message: data };
    const others = await this.#cluster.redactorFor(texts, [...this.#remembered.values()].flat());
    return { data, message: (text) => withoutSecrets(data(others(text))) };
  }

  /** Returns the secrets together with the earlier ones. */
  #remember(key: string, secrets: readonly string[]): readonly string[] {
    const present = new Set(secrets);
    const earlier = (this.#remembered.get(key) ?? []).filter((each) => !present.has(each));
    const all = [...earlier.slice(-MAX_REMEMBERED), ...present];
    if (all.length > 0) this.#remembered.set(key, all);
    return all;
  }

  /** Returns false if the agent is too slow to print its metadata. */
  #load(agent: Agent): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, METADATA_WAIT_MS, false);
      const done = (isKnown: boolean) => () => {
        clearTimeout(timer);
        resolve(isKnown);
      };
      this.#metadata.read(agent).then(done(true), done(false));
    });
  }
}
