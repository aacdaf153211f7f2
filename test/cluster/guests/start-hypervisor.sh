#!/bin/sh
# Usage: start-hypervisor.sh FENCE_RACK SOCKET NODE...
# Starts libvirtd and sshd on a simulated host, and one empty QEMU guest, vm-NODE, for each node.
set -eu
agent=$1 socket=$2
shift 2
sh "$(dirname "$0")/start-libvirt.sh" /srv
cd /srv

mkdir client /run/sshd
for key in host client/fence; do ssh-keygen -q -t ed25519 -N '' -f $key; done
echo "* $(cat host.pub)" >client/ssh_known_hosts
/usr/sbin/sshd -f /dev/null -h /srv/host -o AuthorizedKeysFile=/srv/client/fence.pub -o StrictModes=no \
  -o AuthenticationMethods=publickey -o PermitUserRC=no -o SetEnv=HOME=/srv

for node; do
  cat >guest.xml <<END
<domain type="qemu">
  <name>vm-$node</name>
  <memory unit="MiB">16</memory>
  <os><type arch="x86_64" machine="pc">hvm</type></os>
  <devices><controller type="usb" model="none"/><memballoon model="none"/></devices>
</domain>
END
  virsh define guest.xml
  virsh start "vm-$node"
done

# libvirt waits for this hook, so a node has lost its power before its guest is reported as shut off.
mkdir /etc/libvirt/hooks
cat >/etc/libvirt/hooks/qemu <<END
#!/bin/sh
case \$2 in stopped) action=off ;; started) action=on ;; *) exit 0 ;; esac
printf 'action=%s\nport=%s\nsocket=%s\n' \$action "\${1#vm-}" "$socket" | "$agent" >&2
END
chmod +x /etc/libvirt/hooks/qemu
kill -HUP "$(cat /run/libvirtd.pid)"
