// Marks the project, so that a run fingerprints this directory instead of the whole repository.
module logserver

go 1.19
