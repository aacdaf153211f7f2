import { readFileSync } from 'node:fs';
import { formatXml, type XmlOutput } from '@holdfast/formats';

const ACTIONS = ['start', 'stop', 'status', 'restart', 'force-reload'];
const FIELDS = [
  'Provides',
  'Required-Start',
  'Required-Stop',
  'Should-Start',
  'Should-Stop',
  'Default-Start',
  'Default-Stop',
];

/** Returns OCF metadata for an init script, from the comment block that the LSB defines. */
export function lsbMetadata(name: string, path: string): string {
  const [, block = ''] =
    /^### BEGIN INIT INFO(.*?)^### END INIT INFO/ms.exec(readFileSync(path, 'utf8')) ?? [];
  // A line that begins with a tab or two spaces after the comment sign continues a description.
  const lines = block.replace(/\n#(?:\t| {2})\s*/g, ' ');
  const field = (key: string) => new RegExp(`^# ${key}:(.*)`, 'm').exec(lines)?.[1]?.trim();
  const short = field('Short-Description') ?? name;
  const actions = [
    { name: 'meta-data', timeout: '5' },
    ...ACTIONS.map((action) => ({ name: action, timeout: '15' })),
    { name: 'monitor', timeout: '15', interval: '15' },
  ];
  const root = element('resource-agent', { name, version: '0.1' }, [
    element('version', {}, '1.0'),
    element('longdesc', { lang: 'en' }, field('Description') ?? short),
    element('shortdesc', { lang: 'en' }, short),
    element('parameters', {}, []),
    element(
      'actions',
      {},
      actions.map((each) => element('action', each, [])),
    ),
    element(
      'special',
      { tag: 'LSB' },
      FIELDS.map((key) => element(key, {}, field(key) ?? '')),
    ),
  ]);
  return `<?xml version="1.0"?>\n${formatXml(root)}`;
}

function element(
  name: string,
  attributes: XmlOutput['attributes'],
  content: string | XmlOutput[],
): XmlOutput {
  return typeof content === 'string'
    ? { name, attributes, children: [], text: content }
    : { name, attributes, children: content };
}
