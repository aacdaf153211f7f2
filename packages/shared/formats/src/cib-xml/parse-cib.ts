import { type ClusterInformation, EMPTY_CONFIGURATION, HoldfastError } from '@holdfast/model';
import { checkStructure } from './check-structure.ts';
import { type CibWarning, childOf, invalid, type ReadContext, without } from './element-reader.ts';
import { readConfiguration } from './read-configuration.ts';
import { readStatus } from './read-status.ts';
import { StatusReader } from './status-reader.ts';
import { upgradeCib } from './upgrade/upgrade-cib.ts';
import { positionOf, readXml, type XmlLimits } from './xml-element.ts';

export interface ParseCibOptions {
  /** Size limits for the document. */
  readonly limits?: XmlLimits;
  /** Name of the input for error positions, such as a file name. */
  readonly source?: string;
  /**
   * Whether a location constraint keeps several rules, for writing the document back in an older schema. By default
   * each rule becomes a separate constraint, as the newest schema requires.
   */
  readonly keepsRules?: boolean;
  /** Called for each item that the parser does not recognize and ignores. */
  readonly onWarning?: (warning: CibWarning) => void;
  /** Called for each part of the configuration that no schema version allows. See `checkStructure`. */
  readonly onStructure?: (problem: CibWarning) => void;
}

/**
 * Parses a CIB of any schema version from pacemaker-1.3 to pacemaker-4.0. Deprecated syntax is upgraded (see
 * `upgrade/`), so the result and its `header['validate-with']` always use the newest schema.
 * @throws HoldfastError XML_SYNTAX, XML_LIMIT or CIB_INVALID, with line and column
 */
export function parseCib(input: string | Uint8Array, options: ParseCibOptions = {}): ClusterInformation {
  const { source, onWarning, onStructure } = options;
  const context: ReadContext = {
    ...(source === undefined ? {} : { source }),
    warn: (element, problem) => onWarning?.({ problem, position: positionOf(element, source) }),
  };
  const status = new StatusReader(context);
  const root = readXml(input, options.limits, source, status);
  if (root.name !== 'cib') throw invalid(context, root, `the root element is <${root.name}>, not <cib>`);
  const written = childOf(root, 'configuration');
  if (onStructure !== undefined && written !== undefined) {
    checkStructure(root, written, (element, problem) =>
      onStructure({ problem, position: positionOf(element, source) }),
    );
  }
  upgradeCib(context, root, options.keepsRules);
  const configuration = childOf(root, 'configuration');
  const section = childOf(root, 'status');
  if (configuration === undefined && section === undefined) {
    throw new HoldfastError(
      'CIB_INVALID',
      { problem: '<cib> requires the element <configuration>' },
      positionOf(root, source),
    );
  }
  return {
    header: without(root),
    configuration: configuration ? readConfiguration(context, configuration) : EMPTY_CONFIGURATION,
    status: section ? readStatus(context, section, status.nodes) : { nodes: [], tickets: [] },
  };
}
