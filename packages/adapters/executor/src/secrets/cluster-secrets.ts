import {
  type Configuration,
  type Entity,
  entitiesOf,
  findSecretUses,
  mentionsSecretReference,
  type ParameterReference,
  primitivesOf,
  secretReferencesIn,
  secretsToSearchFor,
  secretValuesOf,
  textRedactor,
} from '@holdfast/model';
import type { Agent, MetadataCache } from '../agents/metadata-cache.ts';
import { readSecret, type SecretDirectories } from './read-secret.ts';

/** A parameter that is secret if the metadata of its agent says so. */
interface Parameter {
  readonly agent: Agent;
  readonly name: string;
  readonly value: string;
}

/** What one object of the configuration, or all of them, may reveal. */
interface Contents {
  readonly secrets: readonly string[];
  readonly parameters: readonly Parameter[];
  readonly references: readonly (readonly [owner: string, use: ParameterReference])[];
  /** The objects that have names, which are not masked even if one is also a password. */
  readonly named: readonly object[];
}

/** How long a result may wait for files and metadata. A failover may be waiting for that result. */
const WAIT_MS = 500;
/** The files are read again at most this often, because many agents print something in every monitor. */
const REREAD_MS = 1000;
/** A shorter value occurs in too much output to run an agent for its metadata. */
const MIN_DISTINCT_LENGTH = 4;

/** The secrets of the whole configuration. A service may print one that the cluster has never given it. */
export class ClusterSecrets {
  readonly #configuration: () => Configuration | undefined;
  readonly #metadata: Pick<MetadataCache, 'of' | 'read'>;
  readonly #directories: SecretDirectories;
  /** By configuration and by object, so that a change costs only the objects that it replaces. */
  readonly #contents = new WeakMap<object, Contents>();
  readonly #fromFiles = new Map<string, string>();
  /** The agents whose metadata has been requested. */
  readonly #loads = new Map<string, Promise<void>>();
  #reading: { readonly of: Contents; readonly wait: Promise<void>; endedMs: number } | undefined;
  #latest: { readonly key: string; readonly redact: (text: string) => string } | undefined;

  constructor(
    configuration: () => Configuration | undefined,
    metadata: Pick<MetadataCache, 'of' | 'read'>,
    directories: SecretDirectories,
  ) {
    this.#configuration = configuration;
    this.#metadata = metadata;
    this.#directories = directories;
  }

  /** Returns the function that masks the secrets, and the `given` ones, in `texts`. */
  async redactorFor(texts: readonly string[], given: readonly string[]): Promise<(text: string) => string> {
    const contents = this.#contentsOf(this.#configuration());
    const repeated = contents.parameters.filter(({ value }) => texts.some((text) => text.includes(value)));
    await Promise.all([this.#readFiles(contents), ...repeated.map((each) => this.#loadMetadata(each))]);
    const isPrivate = ({ agent, name }: Parameter) =>
      this.#metadata.of(agent)?.parameters.some((each) => each.private && each.name === name);
    const marked = repeated.filter(isPrivate).map(({ value }) => value);
    const secrets = [...new Set([...contents.secrets, ...this.#fromFiles.values(), ...given, ...marked])];
    const key = JSON.stringify(secrets);
    if (this.#latest?.key !== key)
      this.#latest = { key, redact: textRedactor(secretsToSearchFor(contents.named, undefined, secrets)) };
    return this.#latest.redact;
  }

  #contentsOf(configuration: Configuration | undefined): Contents {
    if (!configuration) return merged([]);
    const cached = (key: object, compute: () => Contents): Contents => {
      const contents = this.#contents.get(key) ?? compute();
      this.#contents.set(key, contents);
      return contents;
    };
    return cached(configuration, () =>
      merged(
        entitiesOf(configuration).map((each) => cached(each.value, () => contentsOf(each, configuration))),
      ),
    );
  }

  /** Reads one file at a time, so that a dead filesystem cannot occupy the threads that agents need for their own. */
  #readFiles(contents: Contents): Promise<void> | undefined {
    const last = this.#reading;
    if (contents.references.length === 0) return undefined;
    const isBusy = last?.endedMs === Infinity;
    if (last && (isBusy || (last.of === contents && performance.now() - last.endedMs < REREAD_MS)))
      return last.wait;
    const readAll = async () => {
      for (const [owner, use] of contents.references) {
        const read = await readSecret(use, { ...this.#directories, owner });
        if ('value' in read) this.#fromFiles.set(JSON.stringify([owner, use]), read.value);
      }
      reading.endedMs = performance.now();
    };
    const reading = { of: contents, wait: briefly(readAll()), endedMs: Infinity };
    this.#reading = reading;
    return reading.wait;
  }

  #loadMetadata({ agent, value }: Parameter): Promise<void> | undefined {
    if (value.length < MIN_DISTINCT_LENGTH || this.#metadata.of(agent)) return undefined;
    const key = JSON.stringify(agent);
    if (!this.#loads.has(key)) this.#loads.set(key, briefly(this.#metadata.read(agent)));
    return this.#loads.get(key);
  }
}

function contentsOf(entity: Entity, whole: Configuration): Contents {
  const primitives = entity.kind === 'resource' ? primitivesOf(entity.value) : [];
  const owners = entity.kind === 'template' ? [entity.value] : primitives;
  const parameters = owners.flatMap((owner) => {
    const template = 'template' in owner && whole.templates.find(({ id }) => id === owner.template);
    const { class: standard = '', provider, type = '' } = template || owner;
    const agent = { class: standard, type, ...(provider === undefined ? {} : { provider }) };
    return owner.params
      .flatMap(({ pairs }) => pairs)
      .flatMap(({ name, value }) =>
        name && value && !mentionsSecretReference(value) ? { agent, name, value } : [],
      );
  });
  const hasReference = /secret:|lrm:/.test(JSON.stringify(entity.value));
  const uses = hasReference ? findSecretUses([entity], whole) : [];
  return {
    secrets: [...secretValuesOf(entity.value)],
    parameters,
    references: uses.flatMap(({ owner, name, value, problem }) =>
      problem === undefined ? secretReferencesIn(name, value).map((use) => [owner, use] as const) : [],
    ),
    named: [entity.value, ...primitives].map((each) => {
      const { id, name, type, provider } = each as Partial<
        Record<'id' | 'name' | 'type' | 'provider', string>
      >;
      return { id, name, type, provider };
    }),
  };
}

function merged(parts: readonly Contents[]): Contents {
  return {
    secrets: parts.flatMap(({ secrets }) => secrets),
    parameters: parts.flatMap(({ parameters }) => parameters),
    references: parts.flatMap(({ references }) => references),
    named: parts.flatMap(({ named }) => named),
  };
}

/** Resolves when the work has ended, or after `WAIT_MS`. */
function briefly(work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, WAIT_MS);
    const done = () => {
      clearTimeout(timer);
      resolve();
    };
    work.then(done, done);
  });
}
