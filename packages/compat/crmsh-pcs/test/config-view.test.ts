import type { StatusReport } from '@holdfast/client';
import { readXml } from '@holdfast/formats';
import { expect, it } from 'vitest';
import { configView } from '../src/pcs/views/config-view.ts';

it('pcs config prints fencing levels once when no fence device is configured', () => {
  const configuration = readXml(`<configuration><resources/><fencing-topology>
    <fencing-level id="l" target="n1" index="1" devices="gone"/>
  </fencing-topology></configuration>`);
  const status = { cluster: { name: 'c' }, nodes: [] } as unknown as StatusReport;
  const lines = configView(configuration, status).map((line) => line.trim());
  expect(lines.filter((line) => line === 'Fencing Levels:')).toHaveLength(1);
});
