# Setup for `holdfast dev --example read-only-clones`: the files are on a shared disk, and clients know all nodes.
needs=mkfs.ext4
disk=64
device=/dev/shared-disk
fstype=ext4
unit=hello@80
active=files-server
ask='for machine in 1 2 3; do curl -sf --connect-timeout 0.2 -m 1 http://10.77.2.$machine/ && exit; done; exit 1'

prepare() {
  [ "$1" = 1 ] || return 0
  mkfs.ext4 -q "$device"
  mount "$device" /mnt
  echo 'the same files everywhere' > /mnt/index.html
  umount /mnt
}
