import type { ClusterState, NodeInstance, ResourceInstance } from '@holdfast/policy-engine';

/** The cluster to print, and the options that apply to every part of a status. */
export interface StatusContext {
  readonly state: ClusterState;
  /** Whether to show pending operations instead of the state they started from. */
  readonly pending: boolean;
  /** Whether every clone instance and every part of a bundle gets its own line. @default false */
  readonly listsInstances?: boolean;
  /** Whether a resource's line omits the nodes on which it runs. @default false */
  readonly omitNodes?: boolean;
  /** Whether the text omits headings, bullets, indentation and the labels of node lists. @default false */
  readonly plain?: boolean;
  /** Returns the id to print for a node. @default text has no ids, and XML has the configured ones */
  readonly nodeId?: ((node: NodeInstance) => string) | undefined;
  /** Formats seconds since the epoch. @default UTC */
  readonly formatTime?: (seconds: number) => string;
}

/** One item of a status. A section is a line whose children are its items. */
export interface StatusLine {
  readonly text: string;
  readonly children: readonly StatusLine[];
  /** The text without column padding or a label, for HTML. @default `text` */
  readonly compactText?: string;
  readonly resource?: ResourceInstance;
  /** The node that the line describes, or on which its resource runs. */
  readonly node?: NodeInstance | undefined;
  /** True if the instances on this line are stopped. Undefined for a heading. */
  readonly stopped?: boolean;
}

export function statusLine(text: string, children: readonly StatusLine[] = []): StatusLine {
  return { text, children };
}

/** Prints lines as a bulleted list, indented by one level. */
export function formatLines(
  lines: readonly StatusLine[],
  isPrinted: (line: StatusLine) => boolean = () => true,
): string {
  const print = (line: StatusLine, indent: string): string =>
    (isPrinted(line) ? `${indent}* ${line.text}\n` : '') +
    line.children.map((child) => print(child, `${indent}  `)).join('');
  return lines.map((line) => print(line, '  ')).join('');
}

/** Prints a section with its title as a heading, as `crm_mon` does. */
export function formatSection({ text, children }: StatusLine): string {
  return `${text}\n${formatLines(children)}`;
}

/** Prints a heading of a simulation report. The plain layout has none. */
export function formatHeading(title: string, plain: boolean): string {
  return plain ? '' : `${title}:\n`;
}

/** Prints items of a simulation report, one per line. The plain layout has no bullets. */
export function formatItems(items: readonly string[], plain: boolean): string {
  return items.map((item) => `${plain ? '' : '  * '}${item}\n`).join('');
}
