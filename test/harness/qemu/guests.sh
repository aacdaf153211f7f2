#!/bin/bash
# Runs three QEMU guests, node1 to node3, from the image of build-image.sh. See README.md for their networks and disks.
#
# Usage: LAB=DIRECTORY guests.sh COMMAND
#   up PACKAGE [enforcing]      boots fresh guests on which this Debian package is installed, with or without SELinux
#                               LAB_SLOWDOWN=N makes all their clocks run N times slower, and so their CPUs N times faster
#   run GUEST                   runs the script on standard input as root, and exits with its status (255: no answer)
#   client PROGRAM...           runs a program of this host in the network of the guests
#   power GUEST on|off|reboot|pause|resume|status
#   fencing-delay SECONDS       sets how long a request of fence_lab takes (at most 55)
#   link GUEST NETWORK up|down  connects or disconnects a cable at the switch, so the guest keeps its carrier
#   save NAME, restore NAME     saves or restores the memory and disks of all guests
#   down                        stops the guests and removes their network
set -euo pipefail
SELF=$(realpath "$0")
RUN=${LAB:?set LAB to the directory of the lab}/run
GUESTS=(node1 node2 node3)
KERNEL_OPTIONS='console=ttyS0 loglevel=5 net.ifnames=0 mitigations=off nokaslr norandmaps systemd.show_status=0
  tsc=reliable no_timer_check cryptomgr.notests init_on_alloc=0 apparmor=0 panic=1 nosoftlockup'
WITHOUT_SELINUX='lsm=landlock,lockdown,yama,bpf audit=0'
WITH_SELINUX='security=selinux enforcing=1'
FAKETIME_LIBRARY=/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1

in_network() { nsenter -t "$(cat "$RUN/network.pid")" -n "$@"; }

# A pid file counts only while the command line of its process names this lab, because pids are reused.
is_alive() { [ -s "$1" ] && grep -qsaF "$RUN" "/proc/$(cat "$1")/cmdline"; }

terminate() {
  if is_alive "$1"; then kill -KILL "$(cat "$1")"; fi
  while is_alive "$1"; do sleep 0.05; done
  rm -f "$1"
}

# Usage: qmp GUEST COMMAND [ARGUMENTS]. Sends a command of the QEMU Machine Protocol and prints the response.
qmp() {
  python3 -S - "$RUN/$1.qmp" "$2" "${3:-{\}}" << 'PYTHON'
import json, socket, sys
connection = socket.socket(socket.AF_UNIX)
connection.settimeout(120)
connection.connect(sys.argv[1])
stream = connection.makefile('rw')
for request in ({'execute': 'qmp_capabilities'}, {'execute': sys.argv[2], 'arguments': json.loads(sys.argv[3])}):
    stream.write(json.dumps(request) + '\n')
    stream.flush()
    while not {'return', 'error'} & set(response := json.loads(stream.readline())): pass
print(json.dumps(response))
sys.exit('error' in response)
PYTHON
}

# Usage: boot GUEST [QEMU_ARGUMENT...]
boot() {
  local name=$1 network interfaces=() launcher=() clock=() factor since
  shift
  if [ -e "$RUN/slowdown" ]; then
    read -r factor since < "$RUN/slowdown"
    # The timers, the watchdog and the calibration of the TSC all follow the clock of QEMU's process.
    launcher=(env "LD_PRELOAD=$FAKETIME_LIBRARY" "FAKETIME=+0 x$(awk "BEGIN {print 1 / $factor}")")
    clock=(-rtc "base=$(date -ud "@$((since + (EPOCHSECONDS - since) / factor))" +%FT%T),clock=vm")
  fi
  for network in 0 1 2; do
    interfaces+=(-netdev "tap,id=n$network,ifname=$name-$network,script=no,downscript=no"
      -device "virtio-net-pci,netdev=n$network,mac=52:54:00:77:0$network:0${name#node},romfile=")
  done
  in_network "${launcher[@]}" qemu-system-x86_64 -name "$name" -accel tcg -machine pc -cpu qemu64,+rdrand -smp 1 -m 1024 \
    -nodefaults -display none -daemonize -pidfile "$RUN/$name.pid" -qmp "unix:$RUN/$name.qmp,server=on,wait=off" \
    -chardev "file,id=console,path=$RUN/$name.console,append=on" -serial chardev:console \
    -kernel "$LAB/vmlinux" -initrd "$LAB/initrd" -append "guest=$name $(< "$RUN/kernel.options")" \
    -drive "file=$RUN/$name.qcow2,if=virtio,cache=unsafe" -drive "file=$RUN/$name.raw,format=raw,if=virtio,cache=unsafe" \
    -drive "file=$RUN/shared1.raw,format=raw,if=virtio,cache=unsafe,file.locking=off" \
    -drive "file=$RUN/shared2.raw,format=raw,if=virtio,cache=unsafe,file.locking=off" \
    "${interfaces[@]}" -device i6300esb -action watchdog=reset "${clock[@]}" "$@"
}

# Creates a network namespace without a route to the outside. It lasts as long as the power controller runs in it.
create_network() {
  local network name
  # shellcheck disable=SC2016 # the inner shell expands the arguments
  setsid unshare -n sh -c 'echo $$ > "$0/network.pid"; exec socat -t 60 TCP-LISTEN:7001,fork,reuseaddr "EXEC:$1 serve $0"' \
    "$RUN" "$SELF" < /dev/null > "$RUN/power.log" 2>&1 &
  until is_alive "$RUN/network.pid"; do sleep 0.1; done
  {
    echo 'link set lo up'
    for network in 0 1 2; do
      echo "link add br$network address 52:54:00:77:0$network:fe type bridge"
      echo "address add 10.77.$network.254/24 dev br$network"
      echo "link set br$network up"
      for name in "${GUESTS[@]}"; do
        echo "tuntap add $name-$network mode tap"
        echo "link set $name-$network master br$network up"
      done
    done
  } | in_network ip -batch -
}

down() {
  local name
  for name in network "${GUESTS[@]}"; do terminate "$RUN/$name.pid"; done
}

reset_directory() {
  down
  rm -rf "$RUN"
  mkdir -p "$RUN"
  : > "$RUN/power.history"
}

# Usage: create_disk PACKAGE FILE. The host's CPU installs the package, which is much faster than doing so in each guest.
create_disk() {
  local root=$LAB/root-with-package
  rm -rf "$root" "$LAB"/disk-*.raw "$LAB/snapshots"
  cp -al "$LAB/root" "$root"
  cp "$1" "$root/tmp/holdfast.deb"
  chroot "$root" dpkg -i /tmp/holdfast.deb > "$LAB/install.log" 2>&1 || { cat "$LAB/install.log" >&2; return 1; }
  rm "$root/tmp/holdfast.deb"
  # setfiles reaches each file through /proc.
  unshare --pid --fork --mount-proc="$root/proc" chroot "$root" \
    setfiles -m -e /proc /etc/selinux/default/contexts/files/file_contexts /
  mke2fs -q -F -t ext4 -E lazy_itable_init=0 -d "$root" "$2.new" 3G > /dev/null
  mv "$2.new" "$2"
  rm -rf "$root"
}

up() {
  local name disk security=$WITHOUT_SELINUX
  disk=$LAB/disk-$(cksum < "$1" | cut -d' ' -f1).raw
  reset_directory
  [ -e "$disk" ] || create_disk "$1" "$disk"
  [ "${2:-}" != enforcing ] || security=$WITH_SELINUX
  echo "${KERNEL_OPTIONS//$'\n'/} $security" > "$RUN/kernel.options"
  [ -z "${LAB_SLOWDOWN:-}" ] || echo "$LAB_SLOWDOWN $EPOCHSECONDS" > "$RUN/slowdown"
  truncate -s 1G "$RUN/shared1.raw" "$RUN/shared2.raw"
  create_network
  for name in "${GUESTS[@]}"; do
    qemu-img create -q -f qcow2 -F raw -b "$disk" "$RUN/$name.qcow2"
    truncate -s 400M "$RUN/$name.raw"
    boot "$name"
  done
}

run() {
  in_network timeout "${LAB_TIMEOUT:-600}" socat -t 3600 - \
    "TCP:10.77.2.${1#node}:7000,connect-timeout=5,keepalive,keepidle=5,keepintvl=5" |
    awk '/lab-exit [0-9]+$/ {code = $NF; sub(/lab-exit [0-9]+$/, ""); if ($0 == "") next}
      {print} END {exit code == "" ? 255 : code}'
}

power() {
  [[ $1 =~ ^node[1-3]$ ]] || { echo "there is no guest $1" >&2; return 1; }
  case $2 in
    status) if is_alive "$RUN/$1.pid"; then echo on; else echo off; fi; return ;;
    off) terminate "$RUN/$1.pid" ;;
    on) is_alive "$RUN/$1.pid" || boot "$1" ;;
    # A guest that is off stays off, so that the test decides when it returns.
    reboot) if is_alive "$RUN/$1.pid"; then qmp "$1" system_reset > /dev/null; fi ;;
    pause) qmp "$1" stop > /dev/null ;;
    resume) qmp "$1" cont > /dev/null ;;
    *) return 1 ;;
  esac
  echo 'done'
}

# Serves one request of fence_lab.
serve() {
  local name action result network
  network=$(cat "$RUN/network.pid")
  read -r name action
  [ "$action" = status ] || [ ! -e "$RUN/power.delay" ] || sleep "$(cat "$RUN/power.delay")"
  # A delayed request may outlast its scenario, and must not reach the guests of the next one.
  [ "$network" = "$(cat "$RUN/network.pid")" ] || return 1
  result=$(power "$name" "$action")
  [ "$action" = status ] || echo "$name $action" >> "$RUN/power.history"
  echo "$result"
}

link() {
  if [ "$3" = up ]; then in_network ip link set "$1-$2" master "br$2"; else in_network ip link set "$1-$2" nomaster; fi
}

save() {
  local name snapshot=$LAB/snapshots/$1
  rm -rf "$snapshot" "$snapshot.new"
  mkdir -p "$snapshot.new"
  for name in "${GUESTS[@]}"; do qmp "$name" stop; done
  for name in "${GUESTS[@]}"; do
    qmp "$name" migrate-set-parameters '{"max-bandwidth": 10000000000}'
    qmp "$name" migrate "{\"uri\": \"exec:cat > $snapshot.new/$name.memory\"}"
  done
  for name in "${GUESTS[@]}"; do
    until qmp "$name" query-migrate | grep -qE '"status": "(completed|failed)"'; do sleep 0.2; done
    qmp "$name" query-migrate | grep -q '"status": "completed"'
  done
  cp --sparse=always "$RUN"/*.qcow2 "$RUN"/*.raw "$RUN/kernel.options" "$snapshot.new/"
  mv "$snapshot.new" "$snapshot"
  for name in "${GUESTS[@]}"; do qmp "$name" cont; done
}

restore() {
  local name snapshot=$LAB/snapshots/$1
  reset_directory
  cp --sparse=always "$snapshot"/*.qcow2 "$snapshot"/*.raw "$snapshot/kernel.options" "$RUN/"
  create_network
  for name in "${GUESTS[@]}"; do boot "$name" -S -incoming "exec:cat $snapshot/$name.memory"; done
  for name in "${GUESTS[@]}"; do
    while qmp "$name" query-status | grep -q inmigrate; do sleep 0.2; done
  done
  for name in "${GUESTS[@]}"; do qmp "$name" cont; done
}

command=${1:-}
shift || true
case $command in
  up | run | power | serve | link | down) "$command" "$@" ;;
  save | restore) "$command" "$@" > /dev/null ;;
  client) exec nsenter -t "$(cat "$RUN/network.pid")" -n "$@" ;;
  fencing-delay) echo "$1" > "$RUN/power.delay" ;;
  *) sed -n '2,/^set /s/^# \?//p' "$SELF"; exit 64 ;;
esac
