/** Returns the source of a new Python agent. */
export function pythonAgent(name: string, promotable: boolean): string {
  const ifPromotable = (text: string): string => (promotable ? text : '');
  return `#!/usr/bin/python3
# This example manages a file that exists while the resource is running. Replace it with your service.
import os${ifPromotable('\nimport subprocess')}
import sys

sys.path.append(os.environ.get("OCF_ROOT", "/usr/lib/ocf") + "/lib/heartbeat")
import ocf


def validate(path):
    if os.path.isabs(path):
        return ocf.OCF_SUCCESS
    ocf.ocf_exit_reason("path must be an absolute path")
    return ocf.OCF_ERR_CONFIGURED


# Reports "not running" only if that is certain, because the cluster may then start the resource elsewhere.
def monitor(path):
    try:
        ${promotable ? READ_ROLE : 'os.stat(path)'}
    except FileNotFoundError:
        return ocf.OCF_NOT_RUNNING
    return ocf.OCF_SUCCESS


def start(path):
    code = validate(path)
    if code == ocf.OCF_SUCCESS:
        open(path, "a").close()${ifPromotable(SET_SCORE)}
    return code


# Must also succeed if the resource is stopped, because a failed stop gets the node fenced.
def stop(path):${ifPromotable('\n    subprocess.run(["crm_master", "-l", "reboot", "-D"])')}
    if monitor(path) != ocf.OCF_NOT_RUNNING:
        os.remove(path)
    return ocf.OCF_SUCCESS
${ifPromotable(SET_ROLE)}

agent = ocf.Agent("${name}", "A file", "Manages a file that exists while the resource is running.")
agent.add_parameter("path", shortdesc="Absolute path of the file", required=True, unique=True)
agent.add_action("start", timeout=20, handler=start)
agent.add_action("stop", timeout=20, handler=stop)
agent.add_action("monitor", timeout=20, interval=10, handler=monitor)${ifPromotable(ACTIONS)}
agent.add_action("validate-all", timeout=20, handler=validate)
agent.run()
`;
}

const READ_ROLE = `with open(path) as file:
            if file.read() == "promoted":
                return ocf.OCF_RUNNING_MASTER`;

const SET_SCORE = `
        # Only an instance with a promotion score can be promoted.
        subprocess.run(["crm_master", "-l", "reboot", "-v", "10"], check=True)`;

const SET_ROLE = `

def set_role(path, role):
    if monitor(path) == ocf.OCF_NOT_RUNNING:
        return ocf.OCF_NOT_RUNNING
    with open(path, "w") as file:
        file.write(role)
    return ocf.OCF_SUCCESS
`;

const ACTIONS = `
agent.add_action("promote", timeout=20, handler=lambda path: set_role(path, "promoted"))
agent.add_action("demote", timeout=20, handler=lambda path: set_role(path, "unpromoted"))`;
