import type { AgentFindings, EditedText, EditResult, ProposedChange } from '@holdfast/admin';
import type { NodeReport } from '@holdfast/client';
import type { AdvisedAction, ConfigurationDraft } from '@holdfast/formats';
import type { Configuration, RevisionedConfiguration, SecretTest } from '@holdfast/model';
import type { KnownNames } from '../complete/complete-words.ts';

/** The I/O and cluster access that the shell depends on. */
export interface ShellHost {
  /** Shown in the prompt. */
  readonly clusterName: string;
  /** The shadow CIB that the session starts with. @default none */
  readonly initialShadow?: string | undefined;
  /** Switches to a shadow CIB or, if undefined, back to the session's original target. */
  use(shadow: string | undefined): void;
  /** Prepares a configuration for display. Passwords are masked on a terminal. */
  shown(configuration: Configuration): Promise<Configuration>;
  /** Returns a test for the names of the secret parameters in these configurations. */
  secrets(...configurations: readonly Configuration[]): Promise<SecretTest>;
  /** Refuses a change that would undo the rotation of a secret. @throws HoldfastError SECRET_REPLACED */
  refuseReplacedSecrets(before: Configuration, after: Configuration): Promise<void>;
  fetch(): Promise<RevisionedConfiguration>;
  /** Like `fetch`, but without a leader it warns and returns the node's own copy, on which no change may be based. */
  fetchForDisplay(): Promise<{ readonly base: RevisionedConfiguration; readonly isStale: boolean }>;
  nodes(): Promise<readonly NodeReport[]>;
  /** Commits a draft. `force` overrides agent metadata errors. */
  commit(base: RevisionedConfiguration, draft: ConfigurationDraft, force: boolean): Promise<EditResult>;
  /** Checks a configuration against the metadata of its agents. */
  agents(configuration: Configuration): Promise<AgentFindings>;
  /** Returns the timeouts and intervals that an agent recommends. @throws HoldfastError NO_SUCH_OBJECT */
  advice(agent: string): Promise<readonly AdvisedAction[]>;
  readonly names: KnownNames;
  /** Runs a `holdfast` command by its id. The command prints its own output. `simulate` previews `pending`. */
  run(id: string, argv: readonly string[], pending?: ProposedChange): Promise<void>;
  confirm(question: string): Promise<boolean>;
  /** Whether the session is non-interactive. A script commits pending changes on exit. @default false */
  readonly isScript?: boolean;
  /** Prints a warning about behaviour that a script may not expect. */
  readonly warn?: (line: string) => void;
  print(line: string): void;
  /** Reads a file, or standard input for `-`. */
  read(file: string): Promise<string>;
  write(file: string, text: string): void;
  /** Pipes text through a shell command. @throws HoldfastError USAGE if the command fails */
  filter(command: string, text: string): string;
  /** Opens text in an editor. @throws HoldfastError EDITOR_FAILED */
  edit(text: string, editor: string, line?: number): EditedText;
}
