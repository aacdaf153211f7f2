/** Lowest feature set passed to agents. From 3.20 on, the OCF shell library uses only current command syntax. */
const FEATURE_SET = '3.20.5';
const META_PREFIX = 'CRM_meta_';

/** One invocation of an agent: the values from which its environment is built. */
export interface OcfRun {
  readonly provider?: string;
  readonly type: string;
  /** OCF_RESOURCE_INSTANCE. */
  readonly resource: string;
  readonly operation: string;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Parameters and `CRM_meta_*`, as in the action graph. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** Settings that are the same for every agent that a daemon runs. */
export interface HostEnvironment {
  /** OCF_ROOT. */
  readonly ocfRoot: string;
  /** Directory in which agents keep state until the next boot (HA_RSCTMP). */
  readonly runFolder: string;
  /** Path of the Node.js binary for agents that need it. */
  readonly nodeBinary: string;
  /** Directory of the cluster commands (HA_SBIN_DIR, first in PATH). If absent, agents use their own default. */
  readonly commandDirectory?: string;
  /** Additional variables, such as the marker of a development node. They override the built-in ones. */
  readonly more?: Readonly<Record<string, string>>;
}

const PROXY_VARIABLE = /^(https?|ftp|all|no)_proxy$/i;
const SYSTEM_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** Returns the environment common to all agents. `inherited` is the environment of the calling process. */
export function baseEnvironment(
  host: HostEnvironment,
  inherited: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const path = [host.commandDirectory, ...(inherited.PATH ?? '').split(':'), ...SYSTEM_PATH].filter(Boolean);
  const proxies = Object.entries(inherited).flatMap(([name, value]) =>
    value !== undefined && PROXY_VARIABLE.test(name) ? [[name, value] as const] : [],
  );
  return {
    PATH: [...new Set(path)].join(':'),
    // systemd sets HOME only for a unit with `User=`, so a daemon without it runs as root.
    HOME: inherited.HOME || '/root',
    ...Object.fromEntries(proxies),
    LANG: 'C',
    LC_ALL: 'C',
    OCF_ROOT: host.ocfRoot,
    OCF_RA_VERSION_MAJOR: '1',
    OCF_RA_VERSION_MINOR: '1',
    OCF_OUTPUT_FORMAT: 'text',
    OCF_EXIT_REASON_PREFIX: 'ocf-exit-reason:',
    HA_RSCTMP: host.runFolder,
    // Agents log to standard error, which the executor records. This needs no syslog and no process per log line.
    HA_LOGFACILITY: 'none',
    HA_debug: '0',
    HA_use_logd: 'no',
    HA_LOGD: 'no',
    PCMK_service: 'holdfast-executor',
    PCMK_logfacility: 'none',
    PCMK_debug: '0',
    ...(host.commandDirectory === undefined ? {} : { HA_SBIN_DIR: host.commandDirectory }),
    HOLDFAST_NODE_BINARY: host.nodeBinary,
    ...host.more,
  };
}

/**
 * Returns the environment of one invocation (OCF resource agent API 1.1, section "environment"): the resource's
 * identity, one OCF_RESKEY_ variable per parameter, and the cluster's context as OCF_RESKEY_CRM_meta_ variables.
 */
export function ocfEnvironment(run: OcfRun): Record<string, string> {
  const env: Record<string, string> = {
    OCF_RESOURCE_INSTANCE: run.resource,
    OCF_RESOURCE_TYPE: run.type,
    OCF_RESKEY_CRM_meta_name: run.operation,
    OCF_RESKEY_CRM_meta_timeout: String(run.timeoutMs),
    OCF_RESKEY_CRM_meta_interval: String(run.intervalMs),
    OCF_RESKEY_crm_feature_set: FEATURE_SET,
  };
  if (run.provider !== undefined) env.OCF_RESOURCE_PROVIDER = run.provider;
  for (const [name, value] of Object.entries(run.attributes)) {
    if (name === 'OCF_CHECK_LEVEL') env.OCF_CHECK_LEVEL = value;
    else if (name === 'crm_feature_set') env.OCF_RESKEY_crm_feature_set = laterFeatureSet(value);
    else if (name.startsWith(META_PREFIX)) env[`OCF_RESKEY_${META_PREFIX}${metaName(name)}`] = value;
    else env[`OCF_RESKEY_${name}`] = value;
  }
  if (run.attributes.trace_ra !== undefined) env.OCF_TRACE_RA = run.attributes.trace_ra;
  if (run.attributes.trace_file !== undefined) env.OCF_TRACE_FILE = run.attributes.trace_file;
  return env;
}

/** Converts a meta attribute name to a variable name. Shell variable names cannot contain dashes. */
function metaName(name: string): string {
  return name.slice(META_PREFIX.length).replaceAll('-', '_');
}

function laterFeatureSet(value: string): string {
  const [major = 0, minor = 0] = value.split('.').map(Number);
  return major > 3 || (major === 3 && minor >= 20) ? value : FEATURE_SET;
}
