import { formatAge } from '@holdfast/model';
import type { NodeView } from '../view/cluster-view.ts';
import type { NodeDetails } from '../view/node-details.ts';
import { LinkList } from './links.tsx';
import { Loaded, useReading } from './reading.tsx';
import type { ResourceSectionsProps } from './resource-details.tsx';
import { useShortened } from './shortened.tsx';
import { FencingList } from './side-panels.tsx';

const INSTANCE_STATES = { P: 'promoted', U: 'unpromoted', S: 'started', '!': 'failed', '~': 'changing' };

interface NodeProps extends Omit<ResourceSectionsProps, 'name'> {
  readonly member: NodeView;
}

/** Shows a node's addresses, version, uptime, resources, links and fencing. */
export function NodeSections({ member, view, cluster, onChoose }: NodeProps) {
  const { name, addresses } = member;
  const reading = useReading(cluster, 'node/details', name);
  // An uptime is wrong as soon as it is old.
  const host = reading.problem === undefined ? reading.last?.value.host : null;
  const absent = host === undefined ? 'Loading …' : 'unknown';
  const links = view.links.filter(({ peer }) => name === view.answeredBy || peer === name);
  return (
    <>
      <section aria-label="Host">
        <h3>Host</h3>
        <dl class="facts">
          <dt>Addresses</dt>
          <dd>{addresses?.join(', ') ?? 'unknown'}</dd>
          <dt>Version</dt>
          <dd>{host?.version ?? absent}</dd>
          <dt>Uptime</dt>
          <dd>
            {host?.uptime
              ? `host ${formatAge(host.uptime.hostMs)}, daemon ${formatAge(host.uptime.daemonMs)}`
              : absent}
          </dd>
        </dl>
      </section>
      <NodeResources member={member} view={view} onChoose={onChoose} />
      <section aria-label="Links">
        <h3>Links, as measured by {view.answeredBy}</h3>
        {links.length === 0 && <p class="quiet">None are measured.</p>}
        <LinkList links={links} />
      </section>
      <section aria-label="Fencing">
        <h3>Fencing</h3>
        <Loaded reading={reading}>{(details) => <NodeFencing {...details} />}</Loaded>
      </section>
    </>
  );
}

function NodeResources({ member: { name, unknown }, view, onChoose }: Omit<NodeProps, 'cluster'>) {
  const rows = view.resources.flatMap(({ id, copies, lastSeen, failedOn }) => {
    const mark = Object.hasOwn(copies, name) ? copies[name] : undefined;
    const present = lastSeen?.includes(name) ? 'last seen here' : mark && INSTANCE_STATES[mark];
    const states = [present, mark !== '!' && failedOn?.includes(name) && 'failed here earlier'].filter(
      Boolean,
    );
    return states.length === 0 ? [] : { id, state: states.join(', ') };
  });
  const [shown, more] = useShortened(rows, 10);
  return (
    <section aria-label="Resources">
      <h3>Resources</h3>
      {unknown && <p class="caution">It is unknown what runs on this node.</p>}
      {!unknown && rows.length === 0 && <p class="quiet">None.</p>}
      <dl class="parameters">
        {shown.map(({ id, state }) => [
          <dt key={id}>
            <button type="button" class="name" onClick={() => onChoose({ about: 'resource', name: id })}>
              {id}
            </button>
          </dt>,
          <dd key={`${id} state`} class="quiet">
            {state}
          </dd>,
        ])}
      </dl>
      {more}
    </section>
  );
}

function NodeFencing({ host, levels, fencings }: NodeDetails) {
  const watchdog = host?.watchdog && `${host.watchdog.device}${host.watchdog.present ? '' : ' (missing)'}`;
  return (
    <>
      <dl class="facts">
        <dt>Devices</dt>
        <dd>{levels.map((level) => level.join(' and ')).join(', then ') || 'none'}</dd>
        <dt>Watchdog</dt>
        <dd>{watchdog ?? (host ? 'none' : 'unknown')}</dd>
      </dl>
      <FencingList last={fencings} />
    </>
  );
}
