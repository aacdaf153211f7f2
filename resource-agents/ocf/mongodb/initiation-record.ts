import { AgentError } from '@holdfast/agent-sdk';
import { replicationRecordName } from '@holdfast/model';
import { type Context, resourceId } from './parameters.ts';

/** Exit codes of Pacemaker's command-line tools. */
export const NOT_FOUND = 105;
const EXISTS = 108;

/** The record's value once any member has had a configuration. */
export const INITIATED = 'initiated=true';

/**
 * A cluster property recording that the replica set exists or that one node is initiating it. It is named like a
 * replication record, so that backups and shadow CIBs leave it unchanged, but it names no primary.
 */
export class InitiationRecord {
  readonly name: string;
  /** The value that entitles this node, and no other, to initiate the set. */
  readonly ownClaim: string;
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
    this.name = replicationRecordName(resourceId(context));
    this.ownClaim = `initiator=${encodeURIComponent(context.nodeName ?? '')}`;
  }

  /** Returns the value, or undefined if there is no record. @throws AgentError */
  async read(): Promise<string | undefined> {
    const place = ['--type', 'crm_config', '--set-name', this.name, '--name', this.name];
    return (await this.#run('crm_attribute', [...place, '--query', '--quiet'], NOT_FOUND))?.trim();
  }

  /** Returns true if the set is known to exist. @throws AgentError */
  async isInitiated(): Promise<boolean> {
    return (await this.read()) === INITIATED;
  }

  /** Creates the record atomically, which needs quorum. Returns false if it exists. @throws AgentError */
  async create(value: string): Promise<boolean> {
    const set = `<cluster_property_set id="${this.name}">${this.#pair(value)}</cluster_property_set>`;
    return (
      (await this.#run('cibadmin', ['--create', '--scope', 'crm_config', '--xml-text', set], EXISTS)) !==
      undefined
    );
  }

  /** Records that the set exists, whether the agent has initiated or adopted it. @throws AgentError */
  async markInitiated(): Promise<void> {
    const value = await this.read();
    if (value === INITIATED || (value === undefined && (await this.create(INITIATED)))) return;
    await this.#run('cibadmin', ['--modify', '--scope', 'crm_config', '--xml-text', this.#pair(INITIATED)]);
  }

  #pair(value: string): string {
    return `<nvpair id="${this.name}-value" name="${this.name}" value="${value}"/>`;
  }

  /** Returns the output, or undefined for the exit code `expected`. */
  async #run(command: string, args: readonly string[], expected?: number): Promise<string | undefined> {
    const { code, stdout, stderr } = await this.#context.run(command, args);
    if (code === 0) return stdout;
    if (code === expected) return undefined;
    throw new AgentError(`${command} exited with ${code}: ${stderr.trim().split('\n').at(-1)}`);
  }
}
