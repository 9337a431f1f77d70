# Completion of usher for fish. Load it with: usher completion fish | source

function __usher_complete
    set -l words (commandline -opc)
    set -l word (commandline -ct)
    set -l program (string replace -r '^~/' "$HOME/" -- $words[1])
    set -e words[1]
    set -l answer ($program __complete "--word=$word" -- $words 2>/dev/null)
    set -l kind $answer[1]
    set -e answer[1]

    # Fish replaces the whole word, so the candidates for --flag=value need the flag too.
    set -l flag (string match -r -- '^--[^=]*=' "$word")
    set -l value (string replace -r -- '^--[^=]*=' '' "$word")
    switch "$kind"
        case files
            set answer (__fish_complete_path "$value")
        case dirs
            set answer (__fish_complete_directories "$value")
    end
    for candidate in $answer
        printf '%s%s\n' "$flag" $candidate
    end
end

complete -c usher -e
complete -c usher -f -a '(__usher_complete)'
