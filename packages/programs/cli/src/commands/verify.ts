import { type AgentFindings, agentFindings, readInput } from '@holdfast/admin';
import { readConfiguration, withLines } from '@holdfast/formats';
import type { ErrorFinding } from '@holdfast/model';
import { type Configuration, EXIT, HoldfastError, LIMITS, validateConfiguration } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { type ConnectionFlags, HoldfastCommand } from '../command/holdfast-command.ts';

const NOT_CONNECTED = ['cannot reach a daemon, so parameters were not checked against the agent metadata'];

export class Verify extends HoldfastCommand {
  static override summary = 'Validate the cluster configuration, or a file with crmsh statements or CIB XML.';
  static override description =
    'If a daemon is reachable, parameters and operations are also checked against the metadata of the agents.';
  static override examples = ['<%= config.bin %> verify', '<%= config.bin %> verify web.crm'];
  static override args = {
    file: Args.string({
      description: 'File to validate, or "-" for standard input (default: the cluster configuration)',
    }),
  };
  static override flags = {
    quiet: Flags.boolean({ char: 'q', description: 'Print only errors', default: false }),
  };

  override async run(): Promise<{ errors: readonly string[]; warnings: readonly string[] }> {
    const { args, flags } = await this.parse(Verify);
    const structureErrors: string[] = [];
    const notes: string[] = [];
    const configuration = await this.#configuration(args.file, flags, { told: structureErrors, notes });
    const nodes =
      args.file === undefined ? (await this.client(flags).status()).nodes.map((each) => each.name) : [];
    const found = validateConfiguration(configuration, nodes.length > 0 ? { nodes } : {});
    const agents = await this.#agents(configuration, flags, args.file !== undefined);
    const sources = this.sourceText === undefined ? [] : [{ name: args.file, text: this.sourceText }];
    const located = (all: readonly ErrorFinding[]) => withLines(all, sources).map(({ problem }) => problem);
    const errors = [...structureErrors, ...located([...found.errors, ...agents.errors])];
    const warnings = [...notes, ...found.warnings.map((each) => each.problem), ...agents.warnings];
    if (!flags.quiet) for (const each of warnings) this.printLines(`warning: ${each}`);
    for (const each of errors) this.logToStderr(`error: ${each}`);
    if (errors.length > 0) process.exitCode = EXIT.configuration;
    else if (!flags.quiet) this.printLines('the configuration is valid');
    return { errors, warnings };
  }

  async #configuration(
    file: string | undefined,
    flags: ConnectionFlags,
    { told: structureErrors, notes }: { readonly told: string[]; readonly notes: string[] },
  ): Promise<Configuration> {
    if (file === undefined) return (await this.reader(flags).configuration()).configuration;
    this.sourceText = await readInput(file);
    return readConfiguration(this.sourceText, {
      source: file,
      onStructure: (problem) => {
        if (structureErrors.length < LIMITS.reportedProblems) structureErrors.push(problem);
      },
      onNote: (note) => notes.push(note),
    });
  }

  /** Checks the agent metadata. When verifying a file, an unreachable daemon is only a warning. */
  async #agents(
    configuration: Configuration,
    flags: ConnectionFlags,
    isFile: boolean,
  ): Promise<AgentFindings> {
    try {
      return await agentFindings(this.client(flags), configuration);
    } catch (error) {
      if (!isFile || !(error instanceof HoldfastError)) throw error;
      return { errors: [], warnings: NOT_CONNECTED };
    }
  }
}
