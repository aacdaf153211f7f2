/** The default directory in which the OCF shell library and the SDK write the traces of agents. */
export const DEFAULT_TRACE_DIRECTORY = '/var/lib/heartbeat/trace_ra';
