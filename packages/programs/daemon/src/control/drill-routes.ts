import { type DrillCoordinator, parseDrillSpec } from '@holdfast/drills';
import { type Author, CONTROL_PATHS } from '@holdfast/protocol';
import { COST_KINDS } from '@holdfast/replication';
import type { ControlHandler } from './control-server.ts';
import type { PeerIdentity } from './peer-identity.ts';
import { RequestFields } from './request-fields.ts';

export function drillRoutes(
  drills: () => DrillCoordinator,
  authorOf: (peer: PeerIdentity | null, command: string) => Promise<Author>,
): Readonly<Record<string, ControlHandler>> {
  return {
    [CONTROL_PATHS.drill]: async (body, { peer, signal }) => {
      const fields = new RequestFields(body);
      const spec = parseDrillSpec({
        resource: fields.text('resource'),
        kind: fields.text('kind'),
        probe: fields.text('probe'),
      });
      const request = {
        ...spec,
        ...fields.optionalText('when'),
        ...fields.optionalText('zone'),
        ...fields.optionalChoices('accept', COST_KINDS),
      };
      const by = await authorOf(peer, fields.text('origin'));
      const value = await drills().submit(request, by);
      // Cancel the drill if the client disconnected during preparation, since the client has no id with which to stop
      // it.
      if (signal.aborted && 'id' in value) await drills().cancel(value.id, by);
      return { ok: true, value };
    },
    [CONTROL_PATHS.drillStop]: async (body, { peer }) => {
      const fields = new RequestFields(body);
      await drills().cancel(fields.text('name'), await authorOf(peer, fields.text('origin')));
      return { ok: true, value: null };
    },
    [CONTROL_PATHS.drills]: async () => ({ ok: true, value: await drills().report() }),
  };
}
