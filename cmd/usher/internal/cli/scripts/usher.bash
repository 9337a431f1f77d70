# Completion of usher for bash. Load it with: eval "$(usher completion bash)"

_usher() {
	# Bash splits words at = and :, so join those that have no space between them.
	local line=${COMP_LINE:0:COMP_POINT} words=() i
	for ((i = 0; i <= COMP_CWORD; i++)); do
		if ((i == 0)) || [[ $line == [[:space:]]* ]]; then words+=(""); fi
		line=${line#"${line%%[![:space:]]*}"}
		words[${#words[@]} - 1]+=${line:0:${#COMP_WORDS[i]}}
		line=${line:${#COMP_WORDS[i]}}
	done

	local last=$((${#words[@]} - 1)) kind='' candidate
	COMPREPLY=()
	while IFS= read -r candidate; do
		if [[ -z $kind ]]; then kind=$candidate; else COMPREPLY+=("${candidate%%$'\t'*}"); fi
	done < <("${words[0]/#\~\//$HOME/}" __complete "--word=${words[last]}" -- "${words[@]:1:last-1}" 2>/dev/null)

	# Without candidates, -o default completes files. Bash 3 has no compopt to turn that off.
	case $kind in
	words) compopt +o default 2>/dev/null ;;
	dirs) compopt +o default -o dirnames 2>/dev/null ;;
	esac
	return 0
}

complete -o default -F _usher usher
