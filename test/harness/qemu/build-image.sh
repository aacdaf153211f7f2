#!/bin/bash
# Usage: LAB=DIRECTORY build-image.sh
# Builds the kernel, initrd and root directory of the guests from the Debian sources that this host's apt uses. Each
# step is skipped while its inputs are unchanged. The result contains nothing of Holdfast.
set -euo pipefail
HERE=$(dirname "$(realpath "$0")")
ROOT=${LAB:?set LAB to the directory of the lab}/root
PACKAGES=(usr-is-merged apt mawk systemd systemd-sysv udev dbus kmod iproute2 procps psmisc socat busybox-static
  iputils-ping iputils-arping curl netbase e2fsprogs resource-agents fence-agents libxml2-utils drbd-utils mariadb-server
  gfs2-utils ocfs2-tools lvm2 lvm2-lockd sbd nfs-kernel-server ipvsadm targetcli-fb open-iscsi sg3-utils
  selinux-policy-default postgresql libatomic1)

# Usage: step NAME INPUT. Runs the function NAME unless it has already succeeded with this input.
step() {
  [ "$(cat "$LAB/$1.done" 2> /dev/null)" != "$2" ] || return 0
  echo "kernel lab: $1" >&2
  rm -f "$LAB/$1.done"
  "$1"
  echo "$2" > "$LAB/$1.done"
}

download() {
  local essential
  rm -rf "$LAB/debs" "$LAB/extra"
  mkdir -p "$LAB/debs/partial" "$LAB/extra"
  : > "$LAB/status"
  mapfile -t essential < <(apt-cache dumpavail | awk '/^Package:/ {name = $2} /^Essential: yes/ {print name}' | sort -u)
  apt-get -qq -y -o Dir::State::status="$LAB/status" -o Dir::Cache::archives="$LAB/debs" -o Debug::NoLocking=1 \
    -o APT::Sandbox::User=root --download-only --no-install-recommends install "${PACKAGES[@]}" "${essential[@]}"
  (cd "$LAB/debs" && dpkg-scanpackages . > Packages 2> /dev/null)
  # The kernel is only unpacked, because installing it would build a large initrd.
  (cd "$LAB/extra" && apt-get -qq -o APT::Sandbox::User=root download \
    "$(apt-cache depends linux-image-amd64 | awk '/Depends: linux-image/ {print $2}')")
}

install_system() {
  rm -rf "$ROOT"
  # The suite is empty, because mmdebstrap otherwise finds no essential packages in a flat repository.
  # shellcheck disable=SC2016 # mmdebstrap expands the hook
  mmdebstrap --verbose --mode=root --variant=essential --include="${PACKAGES[*]}" --aptopt='APT::Sandbox::User "root"' \
    --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/man/*' \
    --dpkgopt='path-exclude=/usr/lib/python3/dist-packages/botocore/data/*' \
    --dpkgopt='path-exclude=/usr/lib/python3/dist-packages/googleapiclient/discovery_cache/documents/*' \
    --setup-hook='for name in bin sbin lib lib64; do mkdir -p "$1/usr/$name"; ln -s "usr/$name" "$1/$name"; done' \
    '' "$ROOT" "deb [trusted=yes] copy://$LAB/debs ./" > "$LAB/build.log" 2>&1 || { tail "$LAB/build.log" >&2; return 1; }
}

install_kernel() {
  local version module initrd=$LAB/initrd.d
  rm -rf "$LAB/kernel" "$ROOT/usr/lib/modules" "$initrd"
  mkdir -p "$LAB/kernel" "$initrd"/{bin,dev,new}
  dpkg --fsys-tarfile "$LAB"/extra/linux-image-*.deb | tar -x -C "$LAB/kernel" --exclude='*/kernel/sound' \
    --exclude='*/kernel/drivers/'{gpu,media,infiniband,staging,usb,iio,hwmon,input,hid,comedi,net/wireless,net/ethernet}
  version=$(ls "$LAB/kernel/lib/modules")
  mv "$LAB/kernel/lib/modules" "$ROOT/usr/lib/"
  chroot "$ROOT" depmod "$version"
  # Decompress the kernel once, so that the emulated CPU does not do so at each boot (offsets: the x86 boot protocol).
  python3 - "$LAB/kernel/boot/vmlinuz-$version" "$LAB/vmlinux" << 'PYTHON'
import lzma, sys
packed = open(sys.argv[1], 'rb').read()
offset = (packed[0x1f1] + 1) * 512 + int.from_bytes(packed[0x248:0x24c], 'little')
open(sys.argv[2], 'wb').write(lzma.LZMADecompressor().decompress(packed[offset:]))
PYTHON
  cp "$ROOT/bin/busybox" "$initrd/bin/"
  {
    echo '#!/bin/busybox sh'
    for module in $(chroot "$ROOT" modprobe -S "$version" -a --show-depends virtio_pci virtio_blk virtio_net \
      crc32c_generic ext4 i6300esb | awk '$1 == "insmod" && $2 !~ /intel/ && !seen[$2]++ {print $2}'); do
      cp "$ROOT$module" "$initrd/"
      echo "/bin/busybox insmod /${module##*/}"
    done
    echo '/bin/busybox mount -t devtmpfs dev /dev; /bin/busybox mount -t ext4 -o noatime /dev/vda /new'
    # shellcheck disable=SC2016 # the kernel passes guest=NAME to init
    echo 'echo $guest > /new/etc/hostname; exec /bin/busybox switch_root /new /sbin/init'
  } > "$initrd/init"
  chmod +x "$initrd/init"
  (cd "$initrd" && find . | cpio --quiet -o -H newc > "$LAB/initrd")
}

configure() {
  local unit
  rm -rf "$LAB"/disk-*.raw "$LAB/snapshots"
  cp -r "$HERE/guest-files/." "$ROOT/"
  printf '%s\n' '127.0.0.1 localhost' '10.77.0.1 node1' '10.77.0.2 node2' '10.77.0.3 node3' > "$ROOT/etc/hosts"
  : > "$ROOT/etc/resolv.conf"
  echo 0123456789abcdef0123456789abcdef > "$ROOT/etc/machine-id"
  mkdir -p "$ROOT/var/log/journal"
  # To shorten the boot, no service starts except the command server, and udev does not scan the existing devices.
  rm -rf "$ROOT"/etc/systemd/system/*.wants
  rm -f "$ROOT"/etc/rc[2345S].d/S*
  chroot "$ROOT" systemctl --quiet enable lab.service
  for unit in getty.target serial-getty@ttyS0.service timers.target systemd-logind.service ldconfig.service \
    systemd-udev-trigger.service systemd-journal-catalog-update.service systemd-firstboot.service \
    systemd-random-seed.service; do
    ln -sf /dev/null "$ROOT/etc/systemd/system/$unit"
  done
}

mkdir -p "$LAB"
for name in download install_system install_kernel; do step $name "${PACKAGES[*]}"; done
step configure "$(find "$HERE/build-image.sh" "$HERE/guest-files" -type f | sort | xargs cat | cksum)"
