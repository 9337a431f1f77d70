#compdef usher
# Completion of usher for zsh. Save it as _usher in a directory of $fpath, or load it with: eval "$(usher completion zsh)"

_usher() {
	local -a answer candidates
	answer=("${(@f)$("${${(Q)words[1]}/#\~\//$HOME/}" __complete "--word=$PREFIX" -- "${(@Q)words[2,CURRENT-1]}" 2>/dev/null)}")
	[[ $PREFIX == --*=* ]] && compset -P 1 '*='
	case $answer[1] in
	files) _files ;;
	dirs) _files -/ ;;
	words)
		candidates=("${(@)answer[2,-1]/$'\t'/:}")
		_describe usher candidates
		;;
	*) return 1 ;;
	esac
}

if [[ $funcstack[1] == _usher ]]; then
	_usher "$@"
else
	compdef _usher usher
fi
