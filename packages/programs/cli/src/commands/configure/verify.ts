import { Verify } from '../verify.ts';

/** `holdfast configure verify`: an alias of `holdfast verify`. */
export class ConfigureVerify extends Verify {
  static override hidden = true;
  static override summary = 'Validate the configuration (same as "verify").';
}
