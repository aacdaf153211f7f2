import { formatCib, formatXml, parseCib, readXml, type XmlOutput, xml } from '@holdfast/formats';
import { CIB_SCHEMA, type Configuration } from '@holdfast/model';
import type { StatusReport } from '@holdfast/protocol';

const HEADER = { 'validate-with': CIB_SCHEMA };
const HIDDEN_AGENT = { class: 'hidden', type: 'hidden' };
/** Placeholders for required attributes, so that an element whose own attributes are hidden can still be parsed. */
const REQUIRED_PLACEHOLDERS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  rsc_ticket: { ticket: 'hidden' },
  primitive: HIDDEN_AGENT,
  template: HIDDEN_AGENT,
  op: { name: 'hidden' },
};

/**
 * Builds the document that ACLs are evaluated on: the configuration, and a status listing each node's resources.
 * @param status omit if the query does not concern the status
 */
export function cibTree(configuration: Configuration, status?: StatusReport): XmlOutput {
  const text = formatCib({ header: HEADER, configuration, status: { nodes: [], tickets: [] } });
  const root = readXml(text);
  const children = root.children.filter(({ name }) => name !== 'status');
  return { name: 'cib', attributes: root.attributes, children: [...children, statusTree(status)] };
}

function statusTree(status: StatusReport | undefined): XmlOutput {
  const nodes = (status?.nodes ?? []).map(({ name: uname }): XmlOutput => {
    const here =
      status?.resources.filter(
        ({ nodes, lastSeen = [] }) => nodes.includes(uname) || lastSeen.some(({ node }) => node === uname),
      ) ?? [];
    const failed = status?.failures.filter((failure) => failure.node === uname) ?? [];
    const ids = new Set([...here.map(({ id }) => id), ...failed.map(({ resource }) => resource)]);
    const histories = [...ids].map((id) => xml('lrm_resource', { id }));
    const lrm = xml('lrm', { id: uname }, [xml('lrm_resources', {}, histories)]);
    const attributes = xml('transient_attributes', { id: uname });
    return xml('node_state', { id: uname, uname }, [lrm, attributes]);
  });
  return xml('status', {}, nodes);
}

/** Parses the configuration from a tree that may have been filtered for a user. */
export function configurationIn(tree: XmlOutput): Configuration {
  const root = { ...tree, attributes: HEADER };
  return parseCib(formatXml(withPlaceholders(root))).configuration;
}

function withPlaceholders(element: XmlOutput): XmlOutput {
  // A primitive with a template takes its agent from there.
  const placeholders = element.attributes.template === undefined ? REQUIRED_PLACEHOLDERS[element.name] : {};
  const attributes = { ...placeholders, ...element.attributes };
  return { ...element, attributes, children: element.children.map(withPlaceholders) };
}
