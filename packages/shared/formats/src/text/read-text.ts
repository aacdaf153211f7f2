import { type Configuration, formatPosition } from '@holdfast/model';
import type { CibWarning } from '../cib-xml/element-reader.ts';
import { parseCib } from '../cib-xml/parse-cib.ts';
import { parseStatements } from '../crm-syntax/parse-statements.ts';
import { showObjects } from '../crm-syntax/print-configuration.ts';
import type { ParsedStatement } from '../crm-syntax/statement.ts';
import { ConfigurationDraft } from '../edit/configuration-draft.ts';

/** Matches crmsh script lines that navigate or commit. They are ignored, as a script is applied in one commit. */
const SHELL_LINE =
  /(?:configure|commit(?:[ \t]+force)?|verify|quit|exit|bye|end|up|cd\b[^\n]*)[ \t\r]*(?=\n|$)/y;

/** Options for parsing crm statements, a crmsh script or CIB XML. */
export interface ReadTextOptions {
  /** Name of the input for error messages. */
  readonly source?: string;
  /** Called for each violation of the CIB schema, with its position. */
  readonly onStructure?: (problem: string) => void;
  /** Called when the input is interpreted differently than written, as for options that became defaults. */
  readonly onNote?: (note: string) => void;
}

/** Returns whether the input is XML rather than crm syntax. */
export function isXml(text: string): boolean {
  return text.trimStart().startsWith('<');
}

/** Parses the input into statements to apply to an existing configuration. @throws HoldfastError with the position */
export function readStatements(text: string, options: ReadTextOptions = {}): ParsedStatement[] {
  const source = options.source === undefined ? {} : { source: options.source };
  if (!isXml(text)) return parseStatements(text, { ...source, ignored: SHELL_LINE });
  const position = { ...source, line: 1, column: 1 };
  return showObjects(parseCib(text, { ...source, keepsRules: true }).configuration).map(({ statement }) => ({
    statement,
    position,
  }));
}

/** Parses the input as a complete configuration. @throws HoldfastError with the position */
export function readConfiguration(text: string, options: ReadTextOptions = {}): Configuration {
  const { source, onStructure, onNote } = options;
  const named = source === undefined ? {} : { source };
  if (isXml(text)) {
    const structureOption = onStructure && {
      onStructure: ({ problem, position }: CibWarning) =>
        onStructure(`${problem} (${formatPosition(position)})`),
    };
    return parseCib(text, { ...named, ...structureOption, keepsRules: true }).configuration;
  }
  const draft = new ConfigurationDraft();
  draft.replaceSelection([], readStatements(text, options));
  for (const note of draft.notes) onNote?.(note);
  return draft.configuration();
}
