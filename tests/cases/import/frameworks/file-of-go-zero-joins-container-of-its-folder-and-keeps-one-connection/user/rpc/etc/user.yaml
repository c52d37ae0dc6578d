Name: user.rpc
ListenOn: :81
