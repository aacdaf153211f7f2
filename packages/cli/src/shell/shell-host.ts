import type { AgentFindings, EditedText, EditResult } from '@holdfast/admin';
import type { NodeReport } from '@holdfast/client';
import type { AdvisedAction, ConfigurationDraft } from '@holdfast/formats';
import type { Configuration, RevisionedConfiguration } from '@holdfast/model';
import type { KnownNames } from '../complete/complete-words.ts';

/** Surroundings that the shell needs. */
export interface ShellHost {
  /** Shown in the prompt. */
  readonly clusterName: string;
  /** The copy of the configuration that it begins with. @default none */
  readonly copy?: string | undefined;
  /** Has all that follows work on a copy; undefined: on what the session would work on without one. */
  use(copy: string | undefined): void;
  /** A configuration as it may be seen where lines are printed: without passwords on a terminal. */
  shown(configuration: Configuration): Promise<Configuration>;
  fetch(): Promise<RevisionedConfiguration>;
  /** Nodes and their states. */
  nodes(): Promise<readonly NodeReport[]>;
  /** `force`: also what agents say cannot work. */
  commit(base: RevisionedConfiguration, draft: ConfigurationDraft, force: boolean): Promise<EditResult>;
  /** Objections of agents to a configuration. */
  agents(configuration: Configuration): Promise<AgentFindings>;
  /** Times that an agent advises. @throws HoldfastError NO_SUCH_OBJECT */
  advice(agent: string): Promise<readonly AdvisedAction[]>;
  /** Names for completion. */
  readonly names: KnownNames;
  /** Runs a command of ours by its id; it prints for itself. */
  run(id: string, argv: readonly string[]): Promise<void>;
  confirm(question: string): Promise<boolean>;
  /** Nobody is there to be asked: what is left uncommitted at the end of a script is committed. @default false */
  readonly isScript?: boolean;
  /** Tells what went otherwise than a script may expect. */
  readonly warn?: (line: string) => void;
  print(line: string): void;
  /** Text of a file; `-` is standard input. */
  read(file: string): Promise<string>;
  write(file: string, text: string): void;
  /** Runs a text through a command of the system's shell. @throws HoldfastError USAGE when it fails */
  filter(command: string, text: string): string;
  /** Lets a person edit a text. @throws HoldfastError EDITOR_FAILED */
  edit(text: string, editor: string): EditedText;
}
