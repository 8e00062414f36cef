# shellcheck shell=bash
# The prerequisites of the steps of tools/prove/run.

is_installed() { command -v "$1" >/dev/null 2>&1; }

# Prints the remedy if the prerequisite is missing, and nothing otherwise. Its name is that of -Dholdfast.NAME=required.
remedy_if_missing() {
  local output
  case $1 in
    linux) [ -r /proc/net/tcp ] || echo "run on Linux, where /proc identifies the links between nodes" ;;
    redis) is_installed redis-server || echo "install Redis: apt install redis-server" ;;
    openssl | curl | npm) is_installed "$1" || echo "install $1: apt install $1" ;;
    faketime) compgen -G '/usr/lib/*-linux-gnu/faketime/libfaketimeMT.so.1' >/dev/null || echo "install libfaketime: apt install faketime" ;;
    browser)
      is_installed chromium-headless-shell || is_installed chromium || is_installed chromium-browser || is_installed google-chrome ||
        echo "install Chromium: apt install chromium-headless-shell"
      is_installed node || echo "install Node.js 26"
      ;;
    powershell) is_installed pwsh || echo "install PowerShell 7, so that pwsh is on the PATH" ;;
    root) [ "$(id -u)" = 0 ] || echo "run as root, which may mount file systems" ;;
    powercuts)
      { [ "$(id -u)" = 0 ] && is_installed mkfs.ext4 && losetup -f >/dev/null 2>&1; } ||
        echo "run as root on Linux, with loop devices and mkfs.ext4: apt install e2fsprogs"
      ;;
    nftables)
      unshare --net sh -c 'ip link add type bridge && ip link add type veth && nft add table ip filter' >/dev/null 2>&1 ||
        echo "run as root on Linux, with network namespaces, ip and nft: apt install iproute2 nftables"
      ;;
    containers) docker info >/dev/null 2>&1 || echo "start a container engine, so that 'docker info' succeeds" ;;
    upgrade) output=$(tools/prove/build-release --check 2>&1) || echo "${output:-prove/build-release --check fails}" ;;
    kubernetes) output=$(kubernetes --check 2>&1) || echo "${output:-prove/kubernetes --check fails}" ;;
  esac
}

# Prints the remedy for a test that skipped itself with this message.
remedy_for_skip() {
  case $1 in
    *holdfast.soak*) echo "run the night tier" ;;
    *holdfast.thorough*) echo "add -Dholdfast.thorough=true" ;;
    *inconclusive*) echo "repeat it on an idle machine" ;;
    *mount* | *root*) echo "run as root, outside of an unprivileged container" ;;
    *'single links'* | *'operating system'*) echo "run on Linux" ;;
    *) echo "provide what is missing, and repeat this part" ;;
  esac
}
