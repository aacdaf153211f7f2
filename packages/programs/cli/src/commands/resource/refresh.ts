import { ResourceCleanup } from './cleanup.ts';

/** `holdfast resource refresh [ID] [NODE]`. */
export class ResourceRefresh extends ResourceCleanup {
  static override summary =
    'Clear failures and probe resources again, for example after one was started by hand.';
  static override aliases = ['resource:reprobe'];
  protected override readonly refresh = true;
}
