AllCops:
  # The hook needs String#delete_prefix.
  TargetRubyVersion: 2.5
  NewCops: disable
  SuggestExtensions: false

Layout/LineLength:
  Max: 120

Metrics:
  Enabled: false
