# Steps that run the binaries of other platforms, under emulators. See .ci/platforms. .ci/run reads this file.

# test_platform builds the binary for a platform as a release does, and runs tests of .ci/platforms with it.
#
#   test_platform GOOS GOARCH PATTERN
test_platform() {
	local binary
	binary=$WORK/usher-$1-$2$(GOOS=$1 go env GOEXE)
	need_usher
	CGO_ENABLED=0 GOOS=$1 GOARCH=$2 go build -trimpath -o "$binary" ./cmd/usher
	USHER_PROPTEST_BINARY=$WORK/usher go_test "$RAN" ./.ci/platforms -run "^$3\$" -binary "$binary"
}

# arm64 runs the binary for linux/arm64 under qemu-user.
arm64() {
	have qemu-aarch64 || apt_install qemu-user
	test_platform linux arm64 TestArm64
}

# wine runs the binary for windows/amd64 under Wine, and the tests of the packages that depend on the system.
wine() {
	type -P wine >/dev/null && have x86_64-w64-mingw32-ld || apt_install wine wine64 binutils-mingw-w64-x86-64
	export WINEPREFIX=$WORK/wine WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe='
	mkdir "$WINEPREFIX"
	# Wine's services keep the output of the program that started them open. So they start once, here, and stay.
	wineserver --persistent
	trap 'wineserver --kill' EXIT # that of this prefix
	command wine wineboot --init >"$WORK/wineboot.log" 2>&1 || { cat "$WORK/wineboot.log"; return 1; }
	add_process_prng
	test_platform windows amd64 'TestWindows(Packages)?'
}

# add_process_prng gives Wine 8 the one function that Go's runtime misses there. The library has no code: it forwards
# ProcessPrng to RtlGenRandom, which takes the same arguments.
add_process_prng() {
	local library=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
	[ ! -e "$library" ] || return 0
	printf 'LIBRARY bcryptprimitives\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n' >"$WORK/prng.def"
	x86_64-w64-mingw32-ld --shared --entry 0 -o "$library" "$WORK/prng.def"
}
