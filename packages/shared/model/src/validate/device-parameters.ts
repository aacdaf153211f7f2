import type { NoEffects } from '../configuration/no-effect.ts';

/** Parameters of fence devices that have no effect. */
export const INEFFECTIVE_DEVICE_PARAMETERS: NoEffects = {
  action: { advice: 'use pcmk_reboot_action or fencing-action' },
  pcmk_arg_map: { advice: 'use pcmk_host_argument' },
  pcmk_poweroff_action: { advice: 'use pcmk_off_action' },
  pcmk_list_cmd: { advice: 'use pcmk_list_action' },
  pcmk_monitor_cmd: { advice: 'use pcmk_monitor_action' },
  pcmk_status_cmd: { advice: 'use pcmk_status_action' },
};

/** The known `pcmk_` parameters of a fence device, which are not passed to its agent. */
export const PCMK_PARAMETERS: readonly string[] = [
  'pcmk_host_argument',
  'pcmk_host_map',
  'pcmk_host_list',
  'pcmk_host_check',
  'pcmk_delay_max',
  'pcmk_delay_base',
  'pcmk_action_limit',
  ...['reboot', 'off', 'on', 'list', 'monitor', 'status'].flatMap((action) =>
    ['action', 'timeout', 'retries'].map((option) => `pcmk_${action}_${option}`),
  ),
  ...Object.keys(INEFFECTIVE_DEVICE_PARAMETERS).filter((name) => name.startsWith('pcmk_')),
];
