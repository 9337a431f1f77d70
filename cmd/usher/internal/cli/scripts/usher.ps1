# Completion of usher for PowerShell. Load it with: usher completion powershell | Out-String | Invoke-Expression

Register-ArgumentCompleter -Native -CommandName usher, usher.exe -ScriptBlock {
    param($word, $command, $cursor)

    $before = @($command.CommandElements | Select-Object -Skip 1 |
        Where-Object { $_.Extent.EndOffset -lt $cursor } | ForEach-Object { $_.Extent.Text })
    $arguments = @('__complete', "--word=$word", '--') + $before
    $kind, $candidates = & $command.GetCommandName() @arguments 2>$null

    # PowerShell replaces the whole word, so the candidates for --flag=value need the flag too.
    $flag = if ($word -match '^--[^=]*=') { $Matches[0] } else { '' }
    if ($kind -in 'files', 'dirs') {
        [System.Management.Automation.CompletionCompleters]::CompleteFilename($word.Substring($flag.Length)) |
            Where-Object { $kind -eq 'files' -or $_.ResultType -eq 'ProviderContainer' } |
            ForEach-Object { [System.Management.Automation.CompletionResult]::new($flag + $_.CompletionText, $_.ListItemText, $_.ResultType, $_.ToolTip) }
    }
    foreach ($candidate in $candidates) {
        $text, $description = $candidate -split "`t", 2
        if (-not $description) { $description = $text }
        [System.Management.Automation.CompletionResult]::new($flag + $text, $text, 'ParameterValue', $description)
    }
}
