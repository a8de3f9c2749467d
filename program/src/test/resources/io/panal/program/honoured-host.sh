# Prepares the host of HonouredFieldsTest, and prints the path of a disk.
mkdir -p root/bin root/etc root/tmp root/seeded root/part/deep tree/below tree/given tree/taken behind cdi
cp "$(command -v busybox)" root/bin/
for name in $(busybox --list); do [ "$name" = busybox ] || ln -s busybox "root/bin/$name"; done
touch root/seeded/seed root/part/deep/of-image behind/of-device
image() { tar -C root -c . | docker import -c 'CMD ["sleep", "999"]' -c 'STOPSIGNAL KILL' - "$1"; }
{
    image usual
    touch root/of-second
    image second
    docker network create --subnet 10.10.0.0/24 --ipv6 --subnet fd10::/64 ten
    docker network create --subnet 10.11.0.0/24 eleven
    parts=$(docker volume inspect -f '{{.Mountpoint}}' "$(docker volume create parts)")
    mkdir "$parts/part" && touch "$parts/part/of-part"
} >/dev/null
mount -t tmpfs none tree/below
touch tree/below/of-below
device='{"cdiVersion": "0.5.0", "kind": "%s", "devices": [{"name": "%s", "containerEdits": {"env": ["%s=given"]}}]}'
printf "$device" acme.com/tool one TOOL >cdi/tool.json
printf "$device" nvidia.com/gpu 0 GPU >cdi/gpu.json
printf '#!/bin/sh\ntouch %s/ran-other\nexec runc "$@"\n' "$PWD" >other-runtime
chmod +x other-runtime
for disk in /sys/block/*; do
    if [ "$(cat "$disk/size")" != 0 ] && [ -b "/dev/${disk##*/}" ]; then echo "/dev/${disk##*/}"; break; fi
done
