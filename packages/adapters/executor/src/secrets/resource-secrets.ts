import { OCF, OP_STATUS } from '@holdfast/model';
import type { AgentResult, AgentRun, Logger } from '@holdfast/ports';
import type { SecretDirectories } from './read-secret.ts';
import { insertSecrets, type ResolvedParameters, resolveSecrets } from './resolve-secrets.ts';

type Outcome = Omit<AgentResult, 'runId' | 'queueTimeMs'>;

/** What is needed to find the secrets of this node and to name it in messages. */
export interface SecretHost extends SecretDirectories {
  readonly node: string;
}

/** Operations that give an instance its parameters or check them, and therefore need the secrets as they are now. */
const NEED_CURRENT: ReadonlySet<string> = new Set(['start', 'migrate_from', 'validate-all']);
/** Results of a probe that are no sign of a service. A generic error is one: the service may have refused the login. */
const FOUND_NOTHING: ReadonlySet<number> = new Set([
  OCF.invalidParameter,
  OCF.unimplemented,
  OCF.insufficientPrivileges,
  OCF.notInstalled,
  OCF.notConfigured,
  OCF.notRunning,
]);

/**
 * Resolves the references of resource agents. The last values of an active resource stay in memory, so that a file
 * that is missing, as it may be during a rotation, does not fail a monitor or a stop.
 */
export class ResourceSecrets {
  readonly #host: SecretHost;
  readonly #logger: Logger;
  readonly #active = new Map<string, Pick<ResolvedParameters, 'secrets' | 'stale'>>();
  /** The values with which each resource was started or first probed. */
  readonly #initial = new Map<string, ResolvedParameters['secrets']>();

  constructor(host: SecretHost, logger: Logger) {
    this.#host = host;
    this.#logger = logger;
  }

  async resolve({ resource, operation, attributes, timeoutMs }: AgentRun): Promise<ResolvedParameters> {
    const known = this.#active.get(resource);
    const earlier = NEED_CURRENT.has(operation) ? undefined : known?.secrets;
    const resolved = await resolveSecrets(attributes, { ...this.#host, owner: resource, timeoutMs, earlier });
    const { secrets, stale, problem } = resolved;
    if (operation !== 'validate-all')
      this.#active.set(resource, { secrets: new Map([...(known?.secrets ?? []), ...secrets]), stale });
    const isInitial = NEED_CURRENT.has(operation) || !this.#initial.has(resource);
    if (isInitial && operation !== 'validate-all' && problem === undefined)
      this.#initial.set(resource, secrets);
    if (stale !== undefined && stale !== known?.stale)
      this.#warn(resource, `${stale}; its last value is used`);
    if (problem !== undefined && (operation === 'stop' || operation === 'demote'))
      this.#warn(resource, `${problem}; ${operation} runs without it`);
    return resolved;
  }

  /**
   * Returns the parameters with which a successful stop must be repeated, if a secret has changed since the start. A
   * password must be current, but a secret that identifies the service must be the one of the start (rule 20).
   */
  repetitionOf(run: AgentRun, used: ResolvedParameters, outcome: Outcome): ResolvedParameters | undefined {
    if (!isSuccessfulStop(run, outcome)) return undefined;
    const initial = this.#initial.get(run.resource);
    if (![...used.secrets].some(([key, value]) => (initial?.get(key) ?? value) !== value)) return undefined;
    const secrets = new Map([...used.secrets, ...(initial ?? [])]);
    return { ...used, secrets, parameters: insertSecrets(run.attributes, secrets) };
  }

  /** Forgets the secrets of a resource that has stopped. */
  finished(run: AgentRun, outcome: Outcome): void {
    if (!isSuccessfulStop(run, outcome)) return;
    this.#active.delete(run.resource);
    this.#initial.delete(run.resource);
  }

  #warn(resource: string, text: string): void {
    const message = `${resource}: ${text}`;
    this.#logger.log({ level: 'warn', event: 'secret-unavailable', message, fields: { resource } });
  }
}

function isSuccessfulStop({ operation }: AgentRun, { opStatus, rcCode }: Outcome): boolean {
  return operation === 'stop' && opStatus === OP_STATUS.done && rcCode === OCF.ok;
}

/**
 * Returns whether the agent is run although a secret is unavailable. Most agents can stop without their password, which
 * is worth trying on a node that has lost quorum. A probe may find a service that must not be overlooked.
 */
export function runsWithoutSecret({ operation, intervalMs }: AgentRun): boolean {
  return operation === 'stop' || operation === 'demote' || (operation === 'monitor' && intervalMs === 0);
}

/**
 * Returns the result of an operation whose secret is unavailable, given the agent's own result if it was run.
 *
 * That result is no evidence, because the secret may be what identifies the service (rule 20). It gets the status
 * `noSecrets`, with a generic error if the agent saw a sign of a service and "insufficient privileges" otherwise.
 *
 * "Insufficient privileges" keeps the resource off this node only. Unlike "not installed" and "invalid parameter", the
 * policy engine does not read it as "stopped" in a probe; the leader does so only if the resource never ran here.
 */
export function outcomeWithoutSecret({ operation }: AgentRun, problem: string, own?: Outcome): Outcome {
  const failure = { rcCode: OCF.insufficientPrivileges, opStatus: OP_STATUS.error, exitReason: problem };
  if (own === undefined) return { ...failure, execTimeMs: 0, notExecuted: true };
  if (own.opStatus === OP_STATUS.cancelled || own.notExecuted) return own;
  const foundNothing =
    own.opStatus === OP_STATUS.done &&
    (operation === 'monitor' ? FOUND_NOTHING.has(own.rcCode) : own.rcCode === OCF.ok);
  return {
    ...own,
    ...failure,
    opStatus: OP_STATUS.noSecrets,
    ...(foundNothing ? {} : { rcCode: OCF.error }),
  };
}
