# The step that needs other shells. .ci/run reads this file.

# shells tries the scripts of usher completion in bash, zsh, fish and PowerShell.
shells() {
	have zsh && have fish || apt_install zsh fish
	have pwsh || conda_install powershell=7.6.6
	need_usher
	mkdir -p "$WORK/shells"
	ln -sf "$WORK/usher" "$WORK/shells/usher"
	PATH=$WORK/shells:$PATH:$WORK/conda/bin .ci/shells/run
}
