import { ResourceCleanup } from './cleanup.ts';

export class ResourceRefresh extends ResourceCleanup {
  static override summary =
    'Clear failures and probe resources again, for example after one was started by hand.';
  static override examples = ['<%= config.bin %> resource refresh web'];
  protected override readonly refresh = true;
}
