import { type History, type JsonText, readHistoryQuery } from '@holdfast/history';
import { CONTROL_PATHS } from '@holdfast/protocol';
import type { AccessControl } from '../access/access-control.ts';
import type { ControlHandler } from '../control/control-server.ts';
import { RequestFields } from '../control/request-fields.ts';

export function historyRoutes(
  history: History,
  access: AccessControl,
): Readonly<Record<string, ControlHandler>> {
  const route =
    (read: (fields: RequestFields) => Promise<JsonText>): ControlHandler =>
    async (body) => ({ ok: true, value: await read(new RequestFields(body)) });
  const most = Number.MAX_SAFE_INTEGER;
  return {
    [CONTROL_PATHS.history]: route((fields) =>
      history.read(
        readHistoryQuery({
          sinceMs: fields.count('sinceMs', 0, most),
          untilMs: fields.count('untilMs', most, most),
          words: fields.value('words'),
          names: fields.value('names'),
        }),
      ),
    ),
    [CONTROL_PATHS.historyInput]: route((fields) => history.input(fields.text('id'))),
    [CONTROL_PATHS.historyVersion]: async (body, { peer }) => {
      const version = await history.version(new RequestFields(body).count('version', 0, most));
      return { ok: true, value: await access.visibleVersion(peer, version) };
    },
    [CONTROL_PATHS.support]: route((fields) =>
      history.support({
        sinceMs: fields.count('sinceMs', 0, most),
        untilMs: fields.count('untilMs', most, most),
      }),
    ),
  };
}
