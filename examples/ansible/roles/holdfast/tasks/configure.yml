# no_log keeps the passwords in the configuration out of the log. Holdfast hides them in its output.
- name: Apply the configuration
  vars:
    is_decided: "{{ 'deletion-protection' in holdfast_configuration or (holdfast_configuration | trim).startswith('<') }}"
    # A text without statements must stay one, so that it is refused.
    has_statements: "{{ holdfast_configuration.splitlines() | map('trim') | select | reject('match', '#') | list | length > 0 }}"
    protection: "\nproperty deletion-protection=true\n"
  ansible.builtin.command:
    argv: "{{ ['holdfast', 'configure', 'apply', '-', '--json'] + (['--check'] if ansible_check_mode else []) + (['--yes'] if holdfast_allow_deletion | bool else []) }}"
    stdin: "{{ holdfast_configuration }}{{ protection if has_statements | bool and not is_decided | bool else '' }}"
  delegate_to: "{{ holdfast_contact }}"
  run_once: true
  when: holdfast_members | length > 0 or not ansible_check_mode
  check_mode: false
  register: holdfast_apply
  changed_when: holdfast_apply.rc in [0, 2] and (holdfast_apply.stdout | from_json).changed
  failed_when: false
  no_log: true

- name: Report why the configuration was refused
  ansible.builtin.fail:
    msg: "{{ holdfast_apply.stdout | default('') }}{{ holdfast_apply.stderr | default('') }}"
  run_once: true
  when: holdfast_apply is not skipped and holdfast_apply.rc | default(1) not in [0, 2]

- name: Show the changes to the configuration
  vars:
    result: "{{ holdfast_apply.stdout | from_json }}"
  ansible.builtin.debug:
    msg: "{{ result.difference + result.notes + result.warnings }}"
  run_once: true
  when: holdfast_apply is changed
