/** Returns the source of a new shell agent. */
export function shellAgent(name: string, promotable: boolean): string {
  const ifPromotable = (text: string): string => (promotable ? text : '');
  return `#!/bin/sh
# This example manages a file that exists while the resource is running. Replace it with your service.
. "\${OCF_ROOT:-/usr/lib/ocf}/lib/heartbeat/ocf-shellfuncs"

meta_data() {
  cat <<'END'
<?xml version="1.0"?>
<resource-agent name="${name}" version="1.0">
  <version>1.1</version>
  <longdesc lang="en">Manages a file that exists while the resource is running.</longdesc>
  <shortdesc lang="en">A file</shortdesc>
  <parameters>
    <parameter name="path" required="1" unique-group="path">
      <longdesc lang="en">Absolute path of the file.</longdesc>
      <shortdesc lang="en">Path of the file</shortdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="20s"/>
    <action name="stop" timeout="20s"/>
    <action name="monitor" timeout="20s" interval="10s"/>${ifPromotable(ACTIONS)}
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
END
}

validate() {
  case $OCF_RESKEY_path in /*) return "$OCF_SUCCESS" ;; esac
  ocf_exit_reason "path must be an absolute path"
  return "$OCF_ERR_CONFIGURED"
}

# Reports "not running" only if that is certain, because the cluster may then start the resource elsewhere.
monitor() {
  state=$(LC_ALL=C cat -- "$OCF_RESKEY_path" 2>&1)
  case $?:$state in${ifPromotable('\n    0:promoted) return "$OCF_RUNNING_MASTER" ;;')}
    0:*) return "$OCF_SUCCESS" ;;
    *"No such file or directory") return "$OCF_NOT_RUNNING" ;;
    *) ocf_exit_reason "$state"; return "$OCF_ERR_GENERIC" ;;
  esac
}

start() {
  validate || return
  touch "$OCF_RESKEY_path" || return "$OCF_ERR_GENERIC"${ifPromotable(SET_SCORE)}
}

# Must also succeed if the resource is stopped, because a failed stop gets the node fenced.
stop() {${ifPromotable('\n  crm_master -l reboot -D')}
  rm -f -- "$OCF_RESKEY_path"
}
${ifPromotable(SET_ROLE)}
case "$1" in
  meta-data)    meta_data ;;
  validate-all) validate ;;
  monitor)      monitor ;;
  start)        start ;;
  stop)         stop ;;${ifPromotable(CASES)}
  *)            exit "$OCF_ERR_UNIMPLEMENTED" ;;
esac
`;
}

const ACTIONS = `
    <action name="monitor" timeout="20s" interval="9s" role="Promoted"/>
    <action name="promote" timeout="20s"/>
    <action name="demote" timeout="20s"/>`;

const SET_SCORE = `
  # Only an instance with a promotion score can be promoted.
  crm_master -l reboot -v 10 || return "$OCF_ERR_GENERIC"`;

const SET_ROLE = `
set_role() {
  monitor
  [ $? -ne "$OCF_NOT_RUNNING" ] || return "$OCF_NOT_RUNNING"
  echo "$1" > "$OCF_RESKEY_path" || return "$OCF_ERR_GENERIC"
}
`;

const CASES = `
  promote)      set_role promoted ;;
  demote)       set_role unpromoted ;;`;
