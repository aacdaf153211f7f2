#!/bin/sh
# Starts libvirtd without systemd on a simulated host. Every mount is private to that host. $1 is the guest's directory.
set -eu
for directory in /etc/libvirt /var/lib /var/log; do mount -t tmpfs tmpfs "$directory"; done
mkdir -p /srv/cache
mount --bind /srv/cache /var/cache
[ ! -e /dev/kvm ] || mount --bind /dev/null /dev/kvm

# libvirtd looks up its default user even if another one is configured.
{ cat /etc/passwd; echo 'libvirt-qemu:x:64055:64055::/:/bin/false'; } >/run/passwd
{ cat /etc/group; echo 'libvirt-qemu:x:64055:'; echo 'kvm:x:64056:'; } >/run/group
mount --bind /run/passwd /etc/passwd
mount --bind /run/group /etc/group

cat >/etc/libvirt/libvirtd.conf <<END
listen_tls = 0
listen_tcp = 1
auth_tcp = "none"
auth_unix_rw = "none"
auth_unix_ro = "none"
host_uuid = "$(cat /proc/sys/kernel/random/uuid)"
log_outputs = "3:file:/srv/libvirtd.log"
END
cat >/etc/libvirt/qemu.conf <<END
user = "root"
group = "root"
security_driver = "none"
dynamic_ownership = 0
remember_owner = 0
cgroup_controllers = []
namespaces = []
stdio_handler = "file"
max_core = 0
END

# The agent is unchanged. It is held at the steps of a migration by this wrapper of virsh.
touch /run/virsh
mount --bind /usr/bin/virsh /run/virsh
cat >/run/virsh-wrapper <<END
#!/bin/sh
directory=$1
END
cat >>/run/virsh-wrapper <<'END'
is_held() { [ -e "$directory/hold" ] && [ "$(cat "$directory/hold")" = "$1" ] && touch "$directory/reached"; }
wait_at() { while is_held "$1"; do sleep 0.2; done; }
case "${OCF_RESKEY_CRM_meta_name:-} $*" in
migrate_to*' migrate '*)
    wait_at 'before migrate_to'
    if is_held 'during migrate_to'; then speed=1; else speed=1000; fi
    /run/virsh "$@" --bandwidth $speed &
    echo $! >/run/migration.pid
    wait $! || exit
    wait_at 'after migrate_to'
    exit 0 ;;
migrate_from*) wait_at 'during migrate_from' ;;
stop*) wait_at 'after migrate_from' ;;
esac
exec /run/virsh "$@"
END
chmod +x /run/virsh-wrapper
mount --bind /run/virsh-wrapper /usr/bin/virsh

/usr/sbin/libvirtd --daemon --listen </dev/null >/dev/null 2>&1
virsh --connect qemu:///system capabilities >/dev/null
