# For ~/.config/fish/completions/holdfast.fish
complete -c holdfast -f -a '(holdfast complete (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'
